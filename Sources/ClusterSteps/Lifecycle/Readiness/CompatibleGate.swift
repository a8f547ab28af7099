import ClusterModel
import RunEngine

/// `upgrade.compatible`: checks that no release up to a version is known to break anything on the hosts or in the cluster.
///
/// `upgrade.ready` checks the cluster as it runs now, for one minor version. This gate checks what later releases no longer accept.
struct CompatibleGate: Gate {
    static let kind = "upgrade.compatible"
    static let summary = "No release on the way to a version refuses the hosts, flags, feature gates or APIs in use"

    @Parameter("the version to upgrade to") var version: KubernetesVersion
    @Parameter(LaterMinors.help) var then: [String] = []
    @Parameter("the names of findings that do not close the gate") var ignore: [String] = []
    @Parameter("the value that kubeadm.upgrade will get") var ignorePreflightErrors: [String] = []
    @Parameter("the value that etcd.patch will get as patch") var etcdPatch = ""

    func facts(in cluster: Cluster) -> [FactRequest] {
        let destination = then.last.flatMap { KubernetesVersion($0) } ?? version
        let fetched = cluster.hosts(in: .master).map {
            FactRequest(MissingPrograms.fetchedKubeadm(destination), on: $0.name)
        }
        return KubernetesAPI.facts(in: cluster) + fetched
            + cluster.nodes.flatMap { node in
                [
                    FactRequest(OperatingSystem(), on: node.name), FactRequest(ContainerRuntime(), on: node.name),
                    FactRequest(NodeSettings(cluster.paths), on: node.name),
                    FactRequest(KubernetesPackages(), on: node.name),
                    FactRequest(KubernetesRepository(), on: node.name),
                    FactRequest(KubeletFlags(cluster.paths, checkedBy: destination), on: node.name),
                ]
            }
    }

    func evaluate(_ facts: any FactReader) async throws -> GateVerdict {
        try await evaluate(facts, on: GateOccasion())
    }

    func evaluate(_ facts: any FactReader, on occasion: GateOccasion) async throws -> GateVerdict {
        let hops = [version] + (try LaterMinors(then).versions)
        let api = try await KubernetesAPI.chosen(facts)
        let nodes = try await facts.read(ClusterNodes(api), on: api.master.name)
        let planned = facts.cluster.nodes.filter { !occasion.spares($0) && !occasion.without.contains($0.name) }
        let masters = planned.filter { $0.has(.master) }
        var readiness = Readiness(for: hops[hops.count - 1])
        var settings = try await UsedSettings(api, facts)

        let skipsSystemChecks = SystemRules.skipsSystemChecks(ignoring: ignorePreflightErrors)
        let rules = NodeRules(skipsSystemChecks: skipsSystemChecks, sharedKubelet: settings.sharedKubelet)
        var behind: [Host] = []
        for host in planned {
            guard let kubelet = nodes.node(of: host)?.version, kubelet < readiness.destination else { continue }
            behind.append(host)
            settings.gates += await rules.check(host, at: kubelet, facts, &readiness)
        }
        let present = await settings.readControlPlanes(of: masters, facts, &readiness)
        let kubelets = planned.compactMap { nodes.node(of: $0)?.version }.filter { $0 < readiness.destination }
        settings.noteSharedGates(oldestKubelet: kubelets.min())
        let isCheckedByBinaries = await settings.check(on: masters, facts, &readiness)
        if let present {
            await APIRules(present: present).check(api, masters, facts, &readiness)
            settings.checkProxyMode(since: present, &readiness)
            warnOfUnknownReleases(after: present, &readiness)
        }
        if hops.count > 1 {
            await settings.checkForWaitingKubelets(facts, &readiness)
            let upgraded = Set(planned.compactMap { nodes.node(of: $0)?.name })
            let others = nodes.nodes.filter { !upgraded.contains($0.name) }
            try await LaterMinorRules.check(leaving: others, api, facts, &readiness)
        }
        let ignored = (ignore + facts.ignored.names).uniqued
        let images = try await UpgradeImages(toward: version, ignoringChecks: ignorePreflightErrors, api, facts)
        let supply = SupplyRules(hops: hops, images: images, etcdPatch: etcdPatch, ignored: ignored)
        try await supply.checkPackages(of: behind, facts, &readiness)
        await supply.checkImages(of: behind, facts, &readiness)
        if let master = behind.first(where: { $0.has(.master) }) {
            try await supply.checkEtcdPatch(on: master.name, facts, &readiness)
            await EtcdRules(
                hops: hops,
                images: images,
                configuration: settings.configuration,
                isDownloaded: try !occasion.results(of: FetchUpgrade.kind).isEmpty
            )
            .check(
                on: master,
                facts,
                &readiness
            )
        }
        let judge = isCheckedByBinaries ? "the rules and the binaries of \(readiness.destination)" : "the rules"
        if !isCheckedByBinaries, present != nil {
            readiness.remark(
                "no binary of \(readiness.destination) has checked the control plane's flags yet; the run does that before "
                    + "any change, and so does: rollbook run upgrade-rehearsal --version \(readiness.destination)"
            )
        }
        if hops.count > 1 { readiness.remark("upgrade path, one run for each: \(hops.map(\.description).listed)") }
        return readiness.verdict(ignoring: ignored, detail: "checked up to \(readiness.destination) with \(judge)")
    }

    private func warnOfUnknownReleases(after present: KubernetesVersion, _ readiness: inout Readiness) {
        for minor in stride(from: present.minor + 1, through: readiness.destination.minor, by: 1) {
            switch KubernetesRelease.of(minor: minor)?.isComplete {
            case true?: break
            case false?:
                readiness.remark("the rules for 1.\(minor) are from a draft of its release notes: read the final ones")
            case nil: readiness.remark("this Rollbook has no rules for 1.\(minor): read its release notes")
            }
        }
    }
}
