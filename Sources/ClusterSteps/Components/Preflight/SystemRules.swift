import ClusterModel
import RunEngine

/// What kubeadm and the kubelet ask of a host's kernel and cgroups, in an upgrade as on a new node.
struct SystemRules {
    /// kubeadm is set to ignore a failed `SystemVerification`.
    let skipsSystemChecks: Bool
    /// The configuration that the kubelet is going to get has `failCgroupV1: false`.
    let kubeletAllowsCgroupV1: Bool
    /// How to set that option.
    let wayToAllow: String

    static func skipsSystemChecks(ignoring checks: [String]) -> Bool {
        checks.contains { ["all", "systemverification"].contains($0.lowercased()) }
    }

    /// For `KubernetesRelease.refusingOldKernels`.
    func kernel(of system: OperatingSystem.Value) -> Obstacle? {
        guard let kernel = KernelVersion(release: system.kernel), kernel < CheckOS.leastKernel, !skipsSystemChecks
        else { return nil }
        return Obstacle(
            "kubeadm \(CheckOS.refusingOldKernels) refuse kernels older than \(CheckOS.leastKernel)",
            next: "boot a newer kernel, or --ignore-preflight-errors SystemVerification"
        )
    }

    /// From `KubernetesRelease.firstWithoutCgroupV1` on.
    func cgroups(of system: OperatingSystem.Value) -> Obstacle? {
        let isAllowed = (system.kubeletAllowsCgroupV1 || kubeletAllowsCgroupV1) && skipsSystemChecks
        guard system.cgroup == 1, !isAllowed else { return nil }
        return Obstacle(
            "Kubernetes 1.\(KubernetesRelease.firstWithoutCgroupV1) refuses cgroup v1",
            next: "\(system.wayToCgroupV2); or \(wayToAllow), and --ignore-preflight-errors SystemVerification"
        )
    }

    /// For a kubelet that gets a copy of a configuration without `failCgroupV1: false`; no kubeadm checks that host.
    static func cgroupsOfCopiedKubelet(
        on host: Host,
        for version: KubernetesVersion,
        _ facts: any FactReader
    ) async throws -> Obstacle? {
        guard version.minor >= KubernetesRelease.firstWithoutCgroupV1 else { return nil }
        let system = try await UnboundFacts(facts).read(OperatingSystem(), on: host.name)
        guard system.cgroup == 1 else { return nil }
        return Obstacle(
            "the kubelet of \(version.release) refuses cgroup v1, because its configuration lacks failCgroupV1: false",
            next: system.wayToCgroupV2
        )
    }

    func require(of hosts: [Host], for version: KubernetesVersion, _ facts: any FactReader) async throws {
        var obstacles: [Obstacle] = []
        for host in hosts {
            let system = try await UnboundFacts(facts).read(OperatingSystem(), on: host.name)
            let ofKernel = KubernetesRelease.refusingOldKernels.contains(version.minor) ? kernel(of: system) : nil
            let ofCgroups = version.minor >= KubernetesRelease.firstWithoutCgroupV1 ? cgroups(of: system) : nil
            obstacles += [ofKernel, ofCgroups].compactMap { hosts.count > 1 ? $0?.on(host.name) : $0 }
        }
        guard obstacles.isEmpty else { throw obstacles.refusal() }
    }
}
