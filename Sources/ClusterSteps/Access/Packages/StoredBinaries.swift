import ClusterModel
import RunEngine

/// The binaries of Kubernetes that a host can install without a download, and which build it needs of the others.
struct StoredBinaries: ChangingFact {
    static let name = "kubernetes.stored-binaries"

    var command: RemoteCommand { RemoteCommand(Script.storedBinaries) }

    struct Value: Codable, Sendable, Hashable {
        /// As `uname -m` prints it.
        let machine: String
        /// Each as `VERSION NAME`.
        let stored: [String]

        /// The name of the machine in Kubernetes' releases.
        var architecture: String { ["x86_64": "amd64", "aarch64": "arm64"][machine] ?? machine }

        func has(_ name: String, _ version: KubernetesVersion) -> Bool { stored.contains("\(version) \(name)") }
    }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        let output = try SectionedOutput(complete: answer)
        return Value(machine: try output.line("machine"), stored: try output.lines("stored"))
    }
}
