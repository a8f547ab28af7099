import ClusterModel
import RunEngine

/// Kubernetes' packages on a host: what is installed, what is held, and what really runs.
///
/// On a node whose kubelet is a plain binary, each such binary is listed like a package.
struct KubernetesPackages: Fact {
    static let name = "kubernetes.packages"
    static let all = ["kubeadm", "kubelet", "kubectl", "cri-tools", "kubernetes-cni"]
    /// The packages that a plan relies on: an earlier step of the same run may change the others.
    let about: [String]
    /// The plan's target version: if set, the plan relies only on no package being newer, because an interrupted attempt may have changed
    /// the rest.
    let wanted: KubernetesVersion?

    init(about: [String] = [], toward wanted: KubernetesVersion? = nil) {
        self.about = about
        self.wanted = wanted
    }

    struct Package: Codable, Sendable, Hashable {
        let name: String
        /// As the package manager writes it, such as `1.32.13-1.1`.
        let version: String
        let isHeld: Bool
        /// The path of a plain binary; nil for a real package.
        var file: String?
    }

    struct Value: Codable, Sendable, Hashable {
        let manager: PackageTool?
        let packages: [Package]
        /// The versions that the binaries report.
        let kubeadm: KubernetesVersion?
        let kubelet: KubernetesVersion?
        /// The version of the running process, which may be older than the binary; nil if no kubelet runs.
        let runningKubelet: KubernetesVersion?
        /// The running kubelet is the installed binary.
        let isKubeletCurrent: Bool
        /// Held packages that an interrupted installation released.
        let released: [String]

        var hasPlainBinaries: Bool { file(of: "kubelet") != nil }

        func file(of name: String) -> String? { packages.first { $0.name == name }?.file }

        func version(of name: String) -> KubernetesVersion? {
            packages.first { $0.name == name }.flatMap { KubernetesVersion($0.version) }
        }
    }

    var command: RemoteCommand {
        RemoteCommand(Script.kubernetesPackages, Self.all).using(.versions)
    }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        let output = SectionedOutput(answer)
        guard answer.exitCode == 0 else {
            throw OperatorMessage(
                .refused,
                String(decoding: answer.errorOutput, as: UTF8.self).split(separator: "\n").last.map(String.init)
                    ?? "no answer"
            )
        }
        _ = try output.lines("end")
        func version(_ section: String) throws -> KubernetesVersion? {
            try output.rows(section).last?.last.flatMap { KubernetesVersion($0) }
        }
        return Value(
            manager: PackageTool(rawValue: try output.line("manager")),
            packages: try output.rows("packages").filter { $0.count >= 3 }.map {
                Package(name: $0[0], version: $0[1], isHeld: $0[2] == "held", file: $0.dropFirst(3).first)
            },
            kubeadm: try version("kubeadm"),
            kubelet: try version("kubelet"),
            runningKubelet: try version("running"),
            isKubeletCurrent: try output.line("current") == "yes",
            released: try output.lines("released")
        )
    }

    func bound(_ value: Value) throws -> JSONValue? {
        let names = about.isEmpty ? Self.all : about
        if let wanted {
            let newer = names.filter { name in value.version(of: name).map { $0 > wanted } ?? false }
            return .object(["newer": .array(newer.map(JSONValue.string))])
        }
        let versions = value.packages.filter { names.contains($0.name) }.map { ($0.name, JSONValue.string($0.version)) }
        return .object(Dictionary(versions) { first, _ in first })
    }
}
