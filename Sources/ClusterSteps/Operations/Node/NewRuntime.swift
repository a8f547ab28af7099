import ClusterModel
import RunEngine

/// Whether an operator has configured containerd, so that its file stays.
struct ContainerdSetup: ChangingFact {
    static let name = "runtime.configured"

    var command: RemoteCommand { RemoteCommand(Script.containerdSetup) }

    struct Value: Codable, Sendable, Hashable {
        let isConfigured: Bool
        /// Both are nil unless containerd is configured and installed; it need not run.
        let version: ProgramVersion?
        let driver: String?
    }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        let output = try SectionedOutput(succeeded: answer)
        let lines = try output.lines("containerd")
        return Value(
            isConfigured: try output.line("configured") == "yes",
            version: lines.first.flatMap(ProgramVersion.init(in:)),
            driver: ContainerRuntime.containerdDriver(lines)
        )
    }
}

/// The container runtime that a host has when it is prepared for kubeadm.
struct NewRuntime {
    /// The default cgroup driver, which kubeadm gives the kubelet and Rollbook gives containerd.
    static let usualDriver = "systemd"

    private let state: ContainerRuntime.Value
    private let containerd: ContainerdSetup.Value

    static func facts(on host: HostName) -> [FactRequest] {
        [FactRequest(ContainerRuntime(), on: host), FactRequest(ContainerdSetup(), on: host)]
    }

    init(on host: HostName, _ facts: any FactReader) async throws {
        state = try await UnboundFacts(facts).read(ContainerRuntime(), on: host)
        containerd = try await facts.read(ContainerdSetup(), on: host)
    }

    /// CRI-O and cri-dockerd are there on purpose, while containerd also comes with Docker.
    private var chosen: [ContainerRuntime.Socket] { state.sockets.filter { $0.kind != .containerd } }

    /// The runtime that stays as it is; nil where Rollbook sets containerd up.
    private var kept: (kind: ContainerRuntime.Kind, version: ProgramVersion?, driver: String?)? {
        if let other = chosen.first { return (other.kind, other.version, other.driver) }
        return containerd.isConfigured ? (.containerd, containerd.version, containerd.driver) : nil
    }

    /// For kubeadm, which refuses to choose among several.
    var endpoint: String { "unix://" + (chosen.first?.path ?? "/run/containerd/containerd.sock") }

    /// The cgroup driver that suits the runtime, for a kubelet that need not match other kubelets.
    var driver: String { kept?.driver ?? Self.usualDriver }

    /// Refuses if several runtimes run, or if that runtime cannot serve a kubelet.
    func requireOneThatServes() throws {
        guard chosen.count <= 1 else {
            throw OperatorMessage.refusal("both CRI-O and cri-dockerd run", next: "stop and disable one of them")
        }
        let running = state.sockets.first { $0.kind == kept?.kind }
        guard let problem = running.flatMap(CheckRuntime.problem) else { return }
        throw OperatorMessage.refusal(problem.text, next: problem.next)
    }

    /// Refuses a runtime with which a kubelet of this version, and with this cgroup driver if one is required, could not run pods.
    func requireFit(for version: KubernetesVersion, driver wanted: String?) throws {
        let installed = containerd.version ?? state.sockets.first { $0.kind == .containerd }?.version
        if chosen.isEmpty, let installed, installed < SkewRules.nextContainerd,
            version.minor >= KubernetesRelease.firstRefusingContainerd
        {
            throw OperatorMessage.refusal(
                "Kubernetes \(version.release) refuses containerd \(installed.release)",
                next: "install containerd \(SkewRules.nextContainerd.release) or later on this host"
            )
        }
        guard let wanted, let kept, let own = kept.driver, own != wanted,
            !CheckRuntime.isAsked(kept.kind, kept.version, byKubeletOf: version.minor)
        else { return }
        throw OperatorMessage.refusal(
            "its \(kept.kind.displayName) has the cgroup driver \(own), and the cluster's kubelets have \(wanted): "
                + "its pods would be restarted again and again",
            next: CheckRuntime.remedy(kept.kind, wanted)
        )
    }

    /// Refuses containerd for a host that seems to be meant for another runtime; `master` has the runtime of the cluster that it joins.
    ///
    /// - Returns: the warning, if the operator has ignored this guess.
    func requireIntended(like master: Self?, _ ignored: IgnoredNames) throws -> String? {
        if chosen.isEmpty, state.unitStates[ContainerRuntime.Kind.crio.unit] != nil {
            return try ignored.warning(
                orRefusal: .containerRuntime,
                "CRI-O is installed, but does not run",
                next: "systemctl enable --now crio"
            )
        }
        guard let theirs = master?.chosen.first?.kind, state.sockets.isEmpty else { return nil }
        return try ignored.warning(
            orRefusal: .containerRuntime,
            "the cluster runs \(theirs.displayName), and Rollbook would install containerd",
            next: "install and start the runtime that this host should use"
        )
    }
}
