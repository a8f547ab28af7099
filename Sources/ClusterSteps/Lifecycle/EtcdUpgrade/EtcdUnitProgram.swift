import ClusterModel
import RunEngine

/// The binary that a host's etcd unit starts, and the versions of the new binaries in a folder.
struct EtcdUnitProgram: ChangingFact {
    static let name = "etcd.unit-program"
    let command: RemoteCommand

    init(_ paths: ClusterPaths, offered folder: String = "") {
        command = RemoteCommand(Script.etcdUnitProgram, [paths.kubernetes, folder])
    }

    struct Value: Codable, Sendable, Hashable {
        let path: String
        /// Empty unless the file is the etcd binary itself, and not a script that starts a container.
        let version: String
        /// The package that owns the binary, or the etcdctl or etcdutl beside it; empty for none.
        let package: String
        /// The flags that a later release may lack, wherever they are set.
        let flags: [String: String]
        /// The names of the flags on the command line, where etcd refuses any flag that it does not know.
        let arguments: [String]
        /// The version of each binary in the folder that can be run.
        let offered: [String: String]
    }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        let output = try SectionedOutput(complete: answer)
        func pairs(_ section: String) throws -> [String: String] {
            let all = try output.lines(section).map { line in
                (String(line.prefix { $0 != "=" }), String(line.drop { $0 != "=" }.dropFirst()))
            }
            return Dictionary(all) { $1 }
        }
        return Value(
            path: try output.line("path"),
            version: try output.line("version"),
            package: try output.line("package"),
            flags: try pairs("flags"),
            arguments: try output.lines("arguments"),
            offered: try pairs("offered").filter { !$0.value.isEmpty }
        )
    }
}
