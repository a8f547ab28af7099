import Foundation
import Testing

extension EtcdDrill {
    /// The runs of `etcd-upgrade` from the oldest version at hand to the newest; a unit has no registry to take a patch from.
    var upgradeRoute: [String] {
        Array(topology == .stacked ? Lab.etcdVersions.suffix(1) : Lab.etcdVersions.dropFirst())
    }

    func versions() async throws -> [String] {
        try await etcdctl("endpoint", "status").split(separator: "\n").map {
            $0.split(separator: ",")[2].trimmingCharacters(in: .whitespaces)
        }
    }

    /// The inputs of `etcd-upgrade` for a version; the hosts of a unit get its binaries.
    func offer(_ version: String) async throws -> [String] {
        guard topology == .external else { return ["version=\(version)"] }
        for host in members {
            let pipe = "tar -C \(Lab.etcdFolder) -c etcd-v\(version) | \(Lab.here.tool) ssh \(host) sudo tar -C /opt -x"
            let copied = try await controller.bash(pipe)
            try #require(copied.code == 0, "\(copied)")
        }
        return ["version=\(version)", "programs=/opt/etcd-v\(version)"]
    }
}
