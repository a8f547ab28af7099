import ClusterModel
import RunEngine

/// The program that a host's unit of etcd starts, and the versions of those in a folder that are to replace it.
struct EtcdUnitProgram: ChangingFact {
    static let name = "etcd.unit-program"
    let command: RemoteCommand

    init(_ paths: ClusterPaths, offered folder: String = "") {
        command = RemoteCommand(Script.etcdUnitProgram, [paths.kubernetes, folder])
    }

    struct Value: Codable, Sendable, Hashable {
        let path: String
        /// Empty unless it is etcd itself, and not a script that starts a container.
        let version: String
        /// The package that it, or the etcdctl or etcdutl beside it, belongs to; empty for none.
        let package: String
        /// Those that a later release may lack, wherever they are set.
        let flags: [String: String]
        /// The names of the flags on its command line; there, etcd refuses one that it does not know.
        let arguments: [String]
        /// The version of each program in the folder that runs.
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
