import ClusterModel
import RunEngine

/// `preflight.runtime`: one container runtime answers, the kubelet uses that runtime, both use one cgroup driver, and both are
/// started at the next boot.
///
/// A host without a kubelet is one that is yet to be made a node: there a missing runtime is a warning. Source: kubernetes.io
/// "Container runtimes"; kubeadm's `CRI` and `Service-kubelet`.
struct CheckRuntime: PreflightCheck {
    static let name = "runtime"
    static let title = "Container runtime"
    static let summary = "A container runtime that answers and suits the kubelet"

    /// From this minor on a kubelet takes the cgroup driver from a runtime that reports it (containerd 2.0, CRI-O 1.28).
    ///
    /// Source: feature `KubeletCgroupDriverFromCRI`, on by default since 1.31.
    static let firstThatAsks = 31
    static let containerdTells = ProgramVersion(2, 0, 0)

    func facts(on target: StepTarget) -> [FactRequest] { [FactRequest(ContainerRuntime(), on: target.name)] }

    /// External etcd runs without containers.
    func concerns(_ host: Host, in cluster: Cluster) -> Bool { host.role == .master || host.role == .worker }

    func assess(_ facts: any FactReader, on host: Host) async throws -> Assessment {
        let state = try await facts.read(ContainerRuntime(), on: host.name)
        let used: ContainerRuntime.Socket
        switch Self.choose(state) {
        case .none(let finding, let remedy):
            return state.hasKubelet ? .fail(finding, remedy: remedy) : .warn("\(finding), and no kubelet is here yet")
        case .one(let socket): used = socket
        }
        if let problem = Self.problem(of: used) { return .fail(problem.text, remedy: problem.next) }
        if state.unitStates[used.kind.unit]?.isActive == false, !used.wasAsked {
            return .fail(
                "\(used.path) is there, but \(used.kind.unit) does not run",
                remedy: "systemctl enable --now \(used.kind.unit)"
            )
        }
        if let driver = used.driver, state.hasKubelet, driver != state.kubeletDriver,
            !Self.isAsked(used.kind, used.version, byKubeletOf: state.kubelet?.minor ?? 0)
        {
            return .fail(
                "cgroup drivers differ: the kubelet's is \(state.kubeletDriver), that of \(used.kind.displayName) is \(driver)",
                remedy: Self.remedy(used.kind, state.kubeletDriver)
            )
        }
        let units = [used.kind.unit] + (state.hasKubelet ? ["kubelet"] : [])
        let forgotten = units.filter { state.unitStates[$0]?.isEnabled == false }
        guard forgotten.isEmpty else {
            return .fail(
                "\(forgotten.joined(separator: ", ")) would not be started at the next boot",
                remedy: "systemctl enable \(forgotten.joined(separator: " "))"
            )
        }
        let version = used.version.map { " \($0)" } ?? ""
        let driver = used.driver.map { ", cgroup driver \($0)" } ?? ""
        let found = "\(used.kind.displayName)\(version) at \(used.path)\(driver)"
        return used.wasAsked
            ? .ok("\(found), answers") : .warn("\(found): its socket is there; without crictl it cannot be asked")
    }

    /// Why a runtime that listens serves no kubelet; nil if it does.
    static func problem(of used: ContainerRuntime.Socket) -> Obstacle? {
        if used.lacksCRI == true {
            return Obstacle(
                "containerd runs at \(used.path), but its CRI plugin is disabled or did not load",
                next: "look at disabled_plugins in /etc/containerd/config.toml, and at journalctl -u containerd"
            )
        }
        guard let complaint = used.complaint else { return nil }
        let isDisabled = complaint.contains("unknown service runtime.v1")
        return Obstacle(
            "\(used.kind.displayName) does not answer at \(used.path): \(complaint)",
            next: isDisabled
                ? "remove \"cri\" from disabled_plugins in /etc/containerd/config.toml && systemctl restart containerd"
                : "systemctl status \(used.kind.unit); journalctl -u \(used.kind.unit) -n 50"
        )
    }

    private enum Choice {
        case none(String, remedy: String)
        case one(ContainerRuntime.Socket)
    }

    private static func choose(_ state: ContainerRuntime.Value) -> Choice {
        if let endpoint = state.endpoint {
            if let named = state.sockets.first(where: { $0.path == endpoint }) { return .one(named) }
            let unit = ContainerRuntime.Kind(path: endpoint)?.unit ?? "containerd"
            return .none(
                "the kubelet wants a runtime at \(endpoint), where none listens",
                remedy: state.unitStates[unit] == nil ? "install \(unit)" : "systemctl enable --now \(unit)"
            )
        }
        if let only = state.sockets.first, state.sockets.count == 1 { return .one(only) }
        guard !state.sockets.isEmpty else {
            let unit = ContainerRuntime.Kind.allCases.map(\.unit).first { state.unitStates[$0] != nil }
            return .none(
                "no container runtime listens (looked for containerd, CRI-O, cri-dockerd)",
                remedy: unit.map { "systemctl enable --now \($0)" } ?? "install containerd"
            )
        }
        let list = state.sockets.map(\.path).joined(separator: ", ")
        return .none(
            "several container runtimes listen (\(list)), and the kubelet does not say which is its own",
            remedy: "name it in criSocket of kubeadm's configuration, or stop the others"
        )
    }

    /// Whether the kubelet takes its cgroup driver from this runtime.
    static func isAsked(_ kind: ContainerRuntime.Kind, _ version: ProgramVersion?, byKubeletOf minor: Int) -> Bool {
        guard minor >= firstThatAsks else { return false }
        switch kind {
        case .containerd: return version.map { $0 >= containerdTells } ?? false
        case .crio: return version.map { $0 >= ProgramVersion(1, 28, 0) } ?? false
        case .dockerd: return false
        }
    }

    static func remedy(_ kind: ContainerRuntime.Kind, _ wanted: String) -> String {
        switch kind {
        case .containerd:
            "set SystemdCgroup = \(wanted == "systemd") of runtimes.runc.options in /etc/containerd/config.toml"
                + " && systemctl restart containerd"
        case .crio:
            "printf '[crio.runtime]\\ncgroup_manager = \"\(wanted)\"\\n' >/etc/crio/crio.conf.d/99-cgroup.conf"
                + " && systemctl restart crio"
        case .dockerd:
            "set \"exec-opts\": [\"native.cgroupdriver=\(wanted)\"] in /etc/docker/daemon.json, restart docker"
        }
    }
}
