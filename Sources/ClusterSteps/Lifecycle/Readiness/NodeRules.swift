import ClusterModel
import RunEngine

/// What later releases require of one node: its kernel, cgroups and runtime, its kubelet's flags, and its static pods.
struct NodeRules {
    /// Whether kubeadm ignores a failure of `SystemVerification`.
    let skipsSystemChecks: Bool
    /// The configuration that kubeadm gives every kubelet.
    let sharedKubelet: ComponentSettings?

    /// Returns the feature gates that the node's own files set.
    func check(
        _ host: Host,
        at kubelet: KubernetesVersion,
        _ facts: any FactReader,
        _ readiness: inout Readiness
    ) async -> [UsedGate] {
        let name = host.name
        if let system = await readiness.look(at: OperatingSystem(), on: name, for: "kernel and cgroups", facts) {
            check(system, on: name, at: kubelet, &readiness)
        }
        if let runtime = await readiness.look(at: ContainerRuntime(), on: name, for: "the runtime", facts) {
            check(runtime, on: name, &readiness)
        }
        if readiness.reaches(KubernetesRelease.firstWithSELinuxMount, from: kubelet),
            await readiness.look(at: HostSecurity(of: host), on: name, for: "SELinux", facts)?.hasSELinux == true
        {
            readiness.remark(
                "from 1.\(KubernetesRelease.firstWithSELinuxMount) on, pods with different SELinux labels cannot share a volume, "
                    + "unless they have seLinuxChangePolicy: Recursive"
            )
        }
        var gates: [UsedGate] = []
        let question = KubeletFlags(facts.cluster.paths, checkedBy: readiness.destination)
        if let found = await readiness.look(at: question, on: name, for: "the kubelet's flags", facts) {
            check(found, on: name, at: kubelet, &readiness)
            for flag in found.flags where flag.name == "feature-gates" {
                gates += UsedGate.all(inFlag: flag.value, at: .file(flag.file, name), since: kubelet)
            }
            for (gate, set) in (found.gates ?? [:]).sorted(by: { $0.key < $1.key }) {
                gates.append(
                    UsedGate(name: gate, value: set.value, place: .kubeletFile(set.file, name), since: kubelet)
                )
            }
        }
        let files = NodeSettings(facts.cluster.paths)
        // kubeadm rewrites this file from the ConfigMap, so only a patch can keep a node's own feature gate in it.
        if facts.cluster.paths.patches != nil,
            let own = await readiness.look(at: files, on: name, for: "the kubelet's configuration", facts)?.kubelet
        {
            let shared = sharedKubelet.map { UsedGate.settings(in: $0) } ?? [:]
            for (gate, value) in UsedGate.settings(in: own).sorted(by: <) where shared[gate] == nil {
                gates.append(UsedGate(name: gate, value: value, place: .kubeletPatch(name), since: kubelet))
            }
        }
        return gates
    }

    private func check(
        _ system: OperatingSystem.Value,
        on host: HostName,
        at kubelet: KubernetesVersion,
        _ readiness: inout Readiness
    ) {
        let rules = SystemRules(
            skipsSystemChecks: skipsSystemChecks,
            kubeletAllowsCgroupV1: sharedKubelet?.fields["failCgroupV1"] == "false",
            wayToAllow: "put failCgroupV1: false under kubelet.set in a settings file, \(UsedSettings.apply)"
        )
        let meetsKernelRule = readiness.reaches(KubernetesRelease.refusingOldKernelsInUpgrades, from: kubelet)
        if meetsKernelRule, let found = rules.kernel(of: system) {
            readiness.refuse("kernel", on: host, found.text, next: found.next)
        }
        if readiness.reaches(KubernetesRelease.firstWithoutCgroupV1, from: kubelet),
            let found = rules.cgroups(of: system)
        {
            readiness.refuse("cgroup", on: host, found.text, next: found.next)
        }
    }

    private func check(_ runtime: ContainerRuntime.Value, on host: HostName, _ readiness: inout Readiness) {
        let used = runtime.endpoint.flatMap(ContainerRuntime.Kind.init(path:)) ?? .containerd
        guard let version = runtime.sockets.first(where: { $0.kind == used })?.version else { return }
        // Source: the compatibility matrix in CRI-O's README.
        if used == .crio, version.minor != readiness.destination.minor {
            let release = readiness.destination.release
            readiness.remark(
                "CRI-O \(version.release) is made for Kubernetes \(version.release), and Rollbook does not upgrade it: "
                    + "install CRI-O \(release) on its nodes after the upgrade"
            )
        }
        guard used == .containerd else { return }
        if let least = SkewRules.leastListedContainerd(for: readiness.destination), version < least {
            readiness.remark(
                "containerd \(version.release) is not tested with Kubernetes \(readiness.destination.release): \(SkewRules.wayToNextContainerd)"
            )
        }
        guard version < SkewRules.nextContainerd else { return }
        let text = "Kubernetes 1.\(KubernetesRelease.firstRefusingContainerd) refuses containerd \(version.release)"
        if readiness.destination.minor >= KubernetesRelease.firstRefusingContainerd {
            readiness.refuse(
                "containerd",
                on: host,
                text,
                next: SkewRules.wayToNextContainerd
            )
        } else if readiness.destination.minor >= KubernetesRelease.firstWarningOfContainerd {
            readiness.remark("later on, \(text)")
        }
    }

    private func check(
        _ found: KubeletFlags.Value,
        on host: HostName,
        at kubelet: KubernetesVersion,
        _ readiness: inout Readiness
    ) {
        for flag in found.flags {
            let isKubeadms = flag.file.hasSuffix("/kubeadm-flags.env")
            if isKubeadms, flag.name == KubernetesRelease.kubeletFlagThatKubeadmRemoves { continue }
            let removal = readiness.releases(after: kubelet).first {
                $0.removedFlags["kubelet"]?.contains(flag.name) == true
            }
            guard removal != nil || found.unknown.contains(flag.name) else { continue }
            readiness.refuse(
                flag.name,
                on: host,
                "the kubelet of \(removal?.description ?? readiness.destination.description) does not start with --\(flag.name)",
                next: "remove it from \(flag.file)"
            )
        }
        for path in found.unpackaged ?? [] {
            readiness.refuse(
                "unpackaged-binary",
                on: host,
                "the node runs \(path), but the upgrade replaces only the package's binary in /usr/bin",
                next: "replace \(path) with a link to the binary in /usr/bin"
            )
        }
        let idRule = KubernetesRelease.firstRefusingLargestID
        let destination = ProgramVersion(1, readiness.destination.minor, readiness.destination.patch)
        for file in found.filesWithLargestID ?? [] where destination >= idRule {
            readiness.refuse(
                "subordinate-ids",
                on: host,
                "the kubelet of \(idRule) does not start, because its range in \(file) reaches 4294967295",
                next: "make the range of the user kubelet in \(file) 65536 shorter"
            )
        }
        let podRule = KubernetesRelease.firstWithSelfContainedStaticPods
        for manifest in found.dependentPods where readiness.reaches(podRule, from: kubelet) {
            readiness.refuse(
                "static-pod",
                on: host,
                "the kubelet of 1.\(podRule) does not run \(manifest), which names a Secret, a ConfigMap or another object of the API",
                next: "give that pod what it needs in files of the host, with a hostPath volume"
            )
        }
    }
}
