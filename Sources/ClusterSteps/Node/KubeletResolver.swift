import ClusterModel
import RunEngine

/// The file from which a kubelet takes the name servers of its pods.
///
/// Without it no pod starts, not even a static one. A cluster that was made on Ubuntu names that of systemd-resolved, which other
/// distributions lack.
struct KubeletResolver {
    /// Empty if the configuration names none.
    let path: String

    init(in configuration: String) { path = BlockYAML(configuration)["resolvConf"] ?? "" }

    func require(on host: HostName, _ facts: any FactReader) async throws {
        guard !path.isEmpty, try await facts.read(FileDigests([path]), on: host).isEmpty else { return }
        throw OperatorMessage.refusal(
            "its kubelet would start no pod: resolvConf is \(path), which this host lacks",
            next: path.hasPrefix("/run/systemd/resolve/")
                ? "install systemd-resolved on \(host), and: systemctl enable --now systemd-resolved"
                : "write that file on \(host), with its name servers"
        )
    }
}
