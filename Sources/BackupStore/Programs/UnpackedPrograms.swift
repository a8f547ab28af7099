package import ClusterModel

/// Kept binaries, unpacked in an isolated workroom, where the main binary has reported its version.
package struct UnpackedPrograms: Sendable {
    package let kept: KeptPrograms
    private let files: [String]
    private let folder: String
    private let emulator: [String]

    init(_ kept: KeptPrograms, from archive: CopiedFile, in room: Workroom, tools: ToolPath) async throws {
        precondition(room.isIsolated, "a binary from a host runs in isolation only")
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
        let reported = ProgramVersion(in: answer.text)
        guard let reported, reported.hasMinor(of: kept.version) else {
            throw BackupError.toolFailed(
                kept.description,
                why: "it reports its version as \(reported?.description ?? "unknown")"
            )
        }
    }

    func has(_ program: String) -> Bool { files.contains(program) }

    /// A dynamically linked binary runs with the host's C library and loader, because this machine's may be too old.
    package func command(_ program: String) -> [String] {
        let loader = files.first { $0.hasPrefix("ld-") }.map { ["\(folder)/\($0)", "--library-path", folder] }
        return emulator + (loader ?? []) + ["\(folder)/\(program)"]
    }

    /// Throws `toolMissing` unless this machine can run binaries that come from a host of that architecture.
    package static func requireRunnable(
        architecture: String,
        tools: ToolPath,
        time: any TimeSource
    ) async throws(BackupError) {
        _ = try tools.emulator(for: architecture)
        try await Workroom.open(try .isolated(tools), for: "bwrap", deadline: .seconds(60), time: time) { _ in }
    }

    /// Starts the main binary of an archive once, to check that it runs and has the expected version.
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
