package import ClusterModel
import SystemPackage

/// An etcd with its tools, of one minor version: the commands that start them.
struct EtcdTools: Sendable {
    let version: ProgramVersion
    let etcd: [String]
    let etcdctl: [String]
    /// What restores: etcdutl since 3.5, etcdctl before.
    let restorer: [String]
}

extension EtcdTools {
    /// Throws unless one of the programs can restore: a later failure is then about the snapshot, not about them.
    init(_ programs: UnpackedPrograms, in room: Workroom) async throws {
        self.init(
            version: programs.kept.version,
            etcd: programs.command("etcd"),
            etcdctl: programs.command("etcdctl"),
            restorer: programs.command(programs.has("etcdutl") ? "etcdutl" : "etcdctl")
        )
        let help = try await room.run(restorer + ["snapshot", "restore", "--help"])
        guard help.exitCode == 0, (help.text + help.errors).contains("--data-dir") else {
            throw BackupError.toolFailed(programs.kept.description, why: "none of its programs can restore a snapshot")
        }
    }

    /// Copies of installed programs in an isolated room, which does not see most of the folders that they may be in.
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

    /// Those that the operator installed, each set from one folder.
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
    /// Whether a restore with this etcd can begin at later revisions; since 3.4.27 and 3.5.10 (etcd 16028).
    package var bumpsRevisions: Bool {
        switch (major, minor) {
        case (3, 4): patch >= 27
        case (3, 5): patch >= 10
        default: (major, minor) > (3, 5)
        }
    }
}
