import ClusterModel
import RunEngine

/// Checks that the nodes can get the packages and images of every minor version on the way.
struct SupplyRules: Sendable {
    let hops: [KubernetesVersion]
    let images: UpgradeImages
    /// The value that `etcd.patch` will get.
    let etcdPatch: String
    let ignored: [String]

    /// A finding also answers to the version that it is about, which was its name in earlier releases.
    private func name(_ guess: Guess, _ hop: KubernetesVersion) -> String {
        ignored.contains(hop.description) ? hop.description : guess.rawValue
    }

    /// Of the nodes that have the same repositories, only the first is asked.
    func checkPackages(of nodes: [Host], _ facts: any FactReader, _ readiness: inout Readiness) async throws {
        var asked: Set<KubernetesRepository.Value> = []
        var hasAskedForBinaries = false
        for node in nodes {
            if let binaries = await PlainBinaries(on: node.name, facts) {
                // They all have the same source, and `package.repository` asks each of them.
                guard !hasAskedForBinaries, hops.contains(where: { !binaries.differing(from: $0).isEmpty }) else {
                    continue
                }
                hasAskedForBinaries = true
                try await check(binaries, on: node.name, facts, &readiness)
                continue
            }
            guard
                case .seen(let repository) = await UnboundFacts(facts).look(at: KubernetesRepository(), on: node.name),
                asked.insert(repository).inserted
            else { continue }
            for hop in hops {
                guard let lack = await facts.lack(of: hop, in: repository, on: node.name) else { continue }
                readiness.refuse(name(.packageRepository, hop), lack.text, next: lack.next)
            }
        }
    }

    private func check(
        _ binaries: PlainBinaries,
        on node: HostName,
        _ facts: any FactReader,
        _ readiness: inout Readiness
    ) async throws {
        let source = BinarySource(for: node, facts)
        for hop in hops {
            guard let lack = try await source.lack(of: binaries.differing(from: hop), hop) else { continue }
            readiness.refuse(name(.packageRepository, hop), lack.text, next: lack.next)
        }
    }

    /// One worker stands for all, since images are often loaded onto the masters only; the download tries each node.
    func checkImages(of nodes: [Host], _ facts: any FactReader, _ readiness: inout Readiness) async {
        let masters = nodes.filter { $0.has(.master) }
        let asked = masters + nodes.filter { !$0.has(.master) }.prefix(1)
        for hop in hops {
            await facts.readAhead(masters.map { FactRequest(MissingPrograms.fetchedKubeadm(hop), on: $0.name) })
        }
        // A registry may be slow, so the nodes ask it at the same time.
        let lacks = await asked.concurrentMap { node in
            var lacks: [(hop: KubernetesVersion, lack: Obstacle)] = []
            for hop in hops {
                lacks += await self.lacks(of: hop, on: node, asking: masters.first, facts).map { (hop, $0) }
            }
            return lacks
        }
        for (node, lacks) in zip(asked, lacks) {
            for (hop, lack) in lacks {
                readiness.refuse(name(.missingImage, hop), on: node.name, lack.text, next: lack.next)
            }
        }
    }

    private func lacks(
        of hop: KubernetesVersion,
        on node: Host,
        asking master: Host?,
        _ facts: any FactReader
    ) async -> [Obstacle] {
        var needed = images.ofEveryNode(hop)
        var ofControlPlane: [String] = []
        var unused: Obstacle?
        if node.has(.master) {
            ofControlPlane = images.ofControlPlane(hop)
            needed += await images.listed(for: hop, on: node.name, facts).values.sorted()
            unused = await lackOfUnusedImages(of: hop, on: node.name, facts)
        }
        if let master { needed += await images.ofCoreDNS(hop, asking: master.name, facts) }
        return [unused, await facts.lack(of: needed, ofControlPlane, on: node.name)].compactMap(\.self)
    }

    private func lackOfUnusedImages(
        of hop: KubernetesVersion,
        on master: HostName,
        _ facts: any FactReader
    ) async -> Obstacle? {
        await facts.lack(of: images.unused(by: hop, on: master, facts), on: master).map {
            Obstacle(
                "\($0.text), which kubeadm pulls although the cluster will not run it",
                next: "add --ignore-preflight-errors ImagePull"
            )
        }
    }

    /// kubeadm's list does not have the patch release that `etcd.patch` installs before etcd's next minor version.
    func checkEtcdPatch(on master: HostName, _ facts: any FactReader, _ readiness: inout Readiness) async throws {
        guard case .seen(let live) = await facts.look(at: NodeSettings(facts.cluster.paths), on: master),
            let etcd = live[.etcd], var member = ProgramVersion(etcd.imageTag)
        else { return }
        for hop in hops {
            let pinned = ProgramVersion(images.settings(for: hop).etcd.tag)
            guard let release = EtcdRelease.brought(by: hop, pinned: pinned) else { return }
            if release.needsPatch(of: member), let least = release.leastBefore,
                let lack = try await lack(ofEtcd: least, like: etcd, on: master, facts)
            {
                readiness.refuse(name(.missingImage, hop), lack.text, next: lack.next)
            }
            // This version's kubeadm may bring a patch that is enough for a later one.
            let tag = await images.listed(for: hop, on: master, facts)["etcd"]?.split(separator: ":").last
            member = max(member, tag.flatMap { ProgramVersion($0) } ?? ProgramVersion(3, release.minor, 0))
        }
    }

    private func lack(
        ofEtcd least: ProgramVersion,
        like etcd: ComponentSettings,
        on master: HostName,
        _ facts: any FactReader
    ) async throws -> Obstacle? {
        guard let tag = try await PatchEtcd.tag(atLeast: least, named: etcdPatch, like: etcd, on: master, facts) else {
            return PatchEtcd.lack(of: least, like: etcd)
        }
        return await facts.lack(of: ["\(etcd.fields["image"] ?? ""):\(tag.spelt(like: etcd.imageTag))"], on: master)
    }
}
