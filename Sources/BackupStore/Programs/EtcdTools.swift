package import ClusterModel
import SystemPackage

/// The commands that start etcd and its tools, all of one minor version.
struct EtcdTools: Sendable {
    let version: ProgramVersion
    let etcd: [String]
    let etcdctl: [String]
    /// The command that restores a snapshot: etcdutl since 3.5, etcdctl before.
    let restorer: [String]
}

extension EtcdTools {
    /// Throws unless one of the binaries can restore, so that a later failure points to the snapshot and not to the binaries.
    init(_ programs: UnpackedPrograms, in room: Workroom) async throws {
        self.init(
            version: programs.kept.version,
            etcd: programs.command("etcd"),
            etcdctl: programs.command("etcdctl"),
            restorer: programs.command(programs.has("etcdutl") ? "etcdutl" : "etcdctl")
        )
        let help = try await room.run(restorer + ["snapshot", "restore", "--help"])
        guard help.exitCode == 0, (help.text + help.errors).contains("--data-dir") else {
            throw BackupError.toolFailed(programs.kept.description, why: "none of its binaries can restore a snapshot")
        }
    }

    /// Copies installed binaries into an isolated workroom, which cannot see most of the folders that they may be in.
    func copied(into room: Workroom) async throws -> EtcdTools {
        func copy(_ command: [String]) async throws -> [String] {
            let source = FilePath(command[0])
            let target = "\(WorkroomWalls.programs)/\(source.lastComponent?.string ?? "")"
            let file = CopiedFile(
                try FileDescriptor.open(source, .readOnly, options: .closeOnExec),
                path: source.string
            )
            try await room.put(file.descriptor, as: target)
            try await room.require(#"chmod u+x "$1""#, [target])
            return [target]
        }
        return EtcdTools(
            version: version,
            etcd: try await copy(etcd),
            etcdctl: try await copy(etcdctl),
            restorer: try await copy(restorer)
        )
    }

    /// The etcd installations on this machine; the binaries of each come from a single folder.
    static func installed(in tools: ToolPath, time: any TimeSource) async throws(BackupError) -> [EtcdTools] {
        var found: [EtcdTools] = []
        for directory in tools.directories {
            guard let etcd = ToolPath.executable("etcd", in: directory),
                let etcdctl = ToolPath.executable("etcdctl", in: directory)
            else { continue }
            let answer = try await ChildProcess(program: etcd, arguments: ["--version"]).run(time: time)
            let line = answer.output.split(separator: "\n").first { $0.hasPrefix("etcd Version: ") }
            guard let version = line.flatMap({ ProgramVersion($0.dropFirst("etcd Version: ".count)) }) else { continue }
            let etcdutl = ToolPath.executable("etcdutl", in: directory)
            let isOld = (version.major, version.minor) <= (3, 5)
            guard let restorer = etcdutl ?? (isOld ? etcdctl : nil) else { continue }
            found.append(EtcdTools(version: version, etcd: [etcd], etcdctl: [etcdctl], restorer: [restorer]))
        }
        return found
    }
}

extension ProgramVersion {
    /// Whether this etcd can restore to a later revision, which 3.4.27 and 3.5.10 added (etcd 16028).
    package var bumpsRevisions: Bool {
        switch (major, minor) {
        case (3, 4): patch >= 27
        case (3, 5): patch >= 10
        default: (major, minor) > (3, 5)
        }
    }
}
