import ClusterModel
import RunEngine

/// How etcd is installed on a host, whether it runs or not: as a static pod of kubeadm, or as a systemd unit.
///
/// Sources: the manifest `etcd.yaml` (also where Rollbook parked it); `systemctl show etcd` with its command line, environment
/// and environment files; a configuration file, which makes etcd ignore everything else. Everything that a plan relies on stays
/// the same while a run takes the member down and up again.
struct EtcdInstallation: Fact {
    static let name = "etcd.installation"
    let kubernetes: String

    init(paths: ClusterPaths) { kubernetes = paths.kubernetes }

    enum Form: String, Codable, Sendable, Hashable {
        case staticPod = "static-pod"
        case unit
        case none
    }

    struct Value: Codable, Sendable, Hashable {
        let form: Form
        let name: String
        let dataDirectory: String
        /// Empty when the write-ahead log is in the data directory.
        let walDirectory: String
        let peerURL: String
        let clientURL: String
        /// The file that `--initial-cluster` comes from: manifest, environment file or configuration file.
        let source: String
        let version: String
        /// Why `--initial-cluster` cannot be changed where it is given; empty when it can.
        let fixedCluster: String
        /// The manifest is kept aside, or the unit is stopped and disabled.
        let isParked: Bool
        let isRunning: Bool
        /// Whether the service that starts etcd works: the kubelet, for a static pod.
        let canStart: Bool
        let hasData: Bool
        /// The data directory is a mount point and cannot be renamed.
        let isMountPoint: Bool
        /// The directory of the write-ahead log, which etcd itself renames, is a mount point.
        let isLogMountPoint: Bool
        let owner: String
        let freeBytes: Int64
        let dataBytes: Int64
        /// Binaries on the host that can restore a snapshot.
        let tools: [String]
        /// The value of `--quota-backend-bytes`; nil if it is not set.
        var quotaBytes: Int64?
    }

    var command: RemoteCommand { RemoteCommand(Script.etcdInstallation, [kubernetes]) }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        let output = try SectionedOutput(complete: answer)
        func says(_ section: String) throws -> Bool { try output.lines(section).first == "yes" }
        return Value(
            form: Form(rawValue: try output.line("form")) ?? .none,
            name: try output.line("name"),
            dataDirectory: try output.line("data"),
            walDirectory: try output.line("wal"),
            peerURL: try output.line("peer"),
            clientURL: try output.line("client"),
            source: try output.line("source"),
            version: try output.line("version"),
            fixedCluster: try output.line("fixed"),
            isParked: try says("parked"),
            isRunning: try says("running"),
            canStart: try says("starts"),
            hasData: try says("stored"),
            isMountPoint: try says("mounted"),
            isLogMountPoint: try says("logmounted"),
            owner: try output.line("owner"),
            freeBytes: Int64(try output.line("free")) ?? 0,
            dataBytes: Int64(try output.line("size")) ?? 0,
            tools: try output.lines("tools"),
            quotaBytes: (try? output.line("quota")).flatMap { Int64($0) }
        )
    }

    func bound(_ value: Value) throws -> JSONValue? {
        .object([
            "form": .string(value.form.rawValue), "name": .string(value.name),
            "dataDirectory": .string(value.dataDirectory), "walDirectory": .string(value.walDirectory),
            "peerURL": .string(value.peerURL), "isMountPoint": .bool(value.isMountPoint),
            "isLogMountPoint": .bool(value.isLogMountPoint),
        ])
    }
}
