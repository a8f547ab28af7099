package import ClusterModel

/// Kept programs in an isolated room, of which the main one has said its version there.
package struct UnpackedPrograms: Sendable {
    package let kept: KeptPrograms
    private let files: [String]
    private let folder: String
    private let emulator: [String]

    init(_ kept: KeptPrograms, from archive: CopiedFile, in room: Workroom, tools: ToolPath) async throws {
        precondition(room.isIsolated, "a program from a host runs in isolation only")
        self.kept = kept
        emulator = try tools.emulator(for: kept.architecture)
        folder = "\(WorkroomWalls.programs)/\(kept.name)"
        try await room.put(archive.descriptor, as: folder + KeptPrograms.suffix)
        let script: StaticString = #"mkdir "$1" && tar -xzf "$1.tar.gz" -C "$1" && rm "$1.tar.gz" && ls "$1""#
        files = try await room.require(script, [folder]).split(separator: "\n").map(String.init)

        let answer = try await room.run(command(kept.kit.rawValue) + kept.kit.versionQuestion)
        guard answer.exitCode == 0 else {
            throw BackupError.toolFailed(kept.description, why: "it does not run here: \(answer.complaint)")
        }
        let said = ProgramVersion(in: answer.text)
        guard let said, said.hasMinor(of: kept.version) else {
            throw BackupError.toolFailed(
                kept.description,
                why: "it says that it is \(said?.description ?? "of no version")"
            )
        }
    }

    func has(_ program: String) -> Bool { files.contains(program) }

    /// A program that needs a C library comes with the host's own, and with its loader: this machine's may be too old.
    package func command(_ program: String) -> [String] {
        let loader = files.first { $0.hasPrefix("ld-") }.map { ["\(folder)/\($0)", "--library-path", folder] }
        return emulator + (loader ?? []) + ["\(folder)/\(program)"]
    }

    /// Throws `toolMissing` unless this machine can run programs that come from a host of that architecture.
    package static func requireRunnable(
        architecture: String,
        tools: ToolPath,
        time: any TimeSource
    ) async throws(BackupError) {
        _ = try tools.emulator(for: architecture)
        try await Workroom.open(try .isolated(tools), for: "bwrap", deadline: .seconds(60), time: time) { _ in }
    }

    /// Starts the main program of an archive once, to see that it runs and is of its version.
    package static func prove(
        _ kept: KeptPrograms,
        from archive: CopiedFile,
        tools: ToolPath,
        time: any TimeSource
    ) async throws(BackupError) {
        try await Workroom.open(try .isolated(tools), for: kept.description, deadline: .seconds(300), time: time) {
            let programs = try await UnpackedPrograms(kept, from: archive, in: $0, tools: tools)
            if kept.kit == .etcd { _ = try await EtcdTools(programs, in: $0) }
        }
    }
}
