package import ClusterModel
package import RunEngine

/// The files that a backup would take from a host now: those of the known files that exist, and their size.
///
/// The list starts with kubeadm's files, the units and what they read, static pods, and the configuration that a running load balancer was
/// started with. It then adds every file that a configuration names, and all link targets.
package struct CollectableFiles: Fact {
    /// Which sort of host.
    package enum Kind: String, ParameterValue, CaseIterable {
        case controlPlane = "control-plane"
        case etcd
        case loadBalancer = "load-balancer"
    }

    package static let name = "host.collectable-files"
    package let kind: Kind
    package let paths: ClusterPaths

    package init(kind: Kind, paths: ClusterPaths) {
        self.kind = kind
        self.paths = paths
    }

    package struct Value: Codable, Sendable, Hashable {
        package let paths: [String]
        package let bytes: Int64
        package let files: Int
        /// Files that every host of this sort should have, or that a configuration names, and that are not there.
        package let missing: [String]
        /// Link targets that are skipped because they are larger than any configuration.
        package let large: [String]
    }

    package var command: RemoteCommand {
        let script =
            switch kind {
            case .controlPlane: Script.collectableFilesControlPlane
            case .etcd: Script.collectableFilesEtcd
            case .loadBalancer: Script.collectableFilesLoadBalancer
            }
        return RemoteCommand(
            script,
            [paths.kubernetes, paths.pki, paths.etcdData, paths.haproxy, paths.keepalived, paths.nginx]
                + (paths.patches.map { [$0] } ?? [])
        )
    }

    package func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        guard answer.exitCode == 0 else { throw OperatorMessage(.refused, "it cannot list its configuration files") }
        var paths: [String] = []
        var missing: [String] = []
        var large: [String] = []
        var size: (bytes: Int64, files: Int)?
        for line in answer.text.split(separator: "\n") {
            let parts = line.split(separator: " ", maxSplits: 1).map(String.init)
            guard parts.count == 2 else { continue }
            switch parts[0] {
            case "path": paths.append(parts[1])
            case "missing": missing.append(parts[1])
            case "large": large.append(parts[1])
            case "size":
                let numbers = parts[1].split(separator: " ")
                guard numbers.count == 2, let bytes = Int64(numbers[0]), let files = Int(numbers[1]) else { continue }
                size = (bytes, files)
            default: continue
            }
        }
        guard let size else { throw OperatorMessage(.refused, "the list of its configuration files is incomplete") }
        return Value(
            paths: Set(paths).sorted(),
            bytes: size.bytes,
            files: size.files,
            missing: Set(missing).sorted(),
            large: Set(large).sorted()
        )
    }

    /// The configuration may change between plan and backup, and the backup should have the newest.
    package func bound(_ value: Value) throws -> JSONValue? { nil }

}
