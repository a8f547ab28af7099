import ClusterModel
import RunEngine

/// Reads a cluster's versions, and chooses a patch for each minor version of its upgrade from the masters' package repository.
struct KubernetesRoutes: RouteFinder {
    func facts(in cluster: Cluster) -> [FactRequest] {
        KubernetesAPI.facts(in: cluster)
            + cluster.hosts(in: .master).map { FactRequest(KubeadmState(paths: cluster.paths), on: $0.name) }
    }

    func hops(
        through named: [WantedVersion],
        without: [HostName],
        _ facts: any FactReader
    ) async throws -> [KubernetesVersion] {
        var seen: [(master: HostName, state: KubeadmState.Value)] = []
        var unseen: OperatorMessage?
        for master in facts.cluster.hosts(in: .master) where !without.contains(master.name) {
            switch await facts.look(at: KubeadmState(paths: facts.cluster.paths), on: master.name) {
            case .seen(let state): seen.append((master.name, state))
            case .couldNotLook(let why): unseen = unseen ?? why
            }
        }
        let route = UpgradeRoute(
            apiServers: seen.compactMap { $0.state.version(of: "kube-apiserver") },
            kubelets: await kubelets(without: without, facts),
            begun: seen.compactMap { KubernetesVersion($0.state.begun) }
        )
        var hops: [KubernetesVersion] = []
        for wanted in route.hops(through: named) {
            if let exact = wanted.exact {
                hops.append(exact)
            } else if let master = seen.first?.master {
                hops.append(try await newest(ofMinor: wanted.minor, on: master, facts))
            } else {
                throw unseen ?? OperatorMessage.refusal("no master is left to ask for the newest patch of \(wanted)")
            }
        }
        return hops
    }

    /// Returns no versions if the API does not answer, which the gates refuse later.
    private func kubelets(without: [HostName], _ facts: any FactReader) async -> [KubernetesVersion] {
        guard let api = try? await KubernetesAPI.chosen(facts),
            case .seen(let nodes) = await facts.look(at: ClusterNodes(api), on: api.master.name)
        else { return [] }
        return facts.cluster.nodes.filter { !without.contains($0.name) }.compactMap { nodes.node(of: $0)?.version }
    }

    private func newest(
        ofMinor minor: Int,
        on master: HostName,
        _ facts: any FactReader
    ) async throws -> KubernetesVersion {
        if await PlainBinaries(on: master, facts) != nil {
            do { return try await BinarySource(for: master, facts).newest(ofMinor: minor) } catch let failure
                as FactFailure
            {
                throw failure.message
            }
        }
        let repository: KubernetesRepository.Value
        do { repository = try await facts.read(KubernetesRepository(), on: master) } catch { throw error.message }
        let offer = await facts.offer(ofMinor: minor, on: master)
        // The host's own lists may be older, and may come from another entry.
        for known in [offer.listed, repository.offered] {
            if let newest = known.filter({ $0.minor == minor }).max() { return newest }
        }
        let place = repository.place(ofMinor: minor)
        let reason = offer.lack(of: "1.\(minor)", at: place) { $0.minor == minor }
        throw OperatorMessage(
            .refused,
            at: master.text,
            "the newest patch of 1.\(minor) is not known: \(reason ?? "the package manager lists no kubeadm in \(place)")",
            state: "Nothing was changed",
            next: "check the version and your mirror, or name every version: --version FIRST --then SECOND,THIRD"
        )
    }
}
