import ClusterModel
import RunEngine

/// Verifies an add-on after its upgrade; each check returns notes on what it could not verify.
struct AddOnProof {
    let api: KubernetesAPI
    let timeout: Duration
    let context: StepContext

    func verifyKubeProxy(_ addOn: AddOn) async throws -> [String] {
        // A node selector that no node has switches kube-proxy off, as for Calico's eBPF mode.
        guard addOn.workload.live?["status", "desiredNumberScheduled"]?.integerValue != 0 else { return [] }
        let tag = addOn.newImage.tag
        guard !addOn.isUpdatedOnDelete else {
            return ["kube-proxy has the update strategy OnDelete, so its pods get \(tag) only when you delete them"]
        }
        func require(_ problem: String?) throws {
            guard let problem else { return }
            throw OperatorMessage(
                .stepFailed,
                problem,
                state: "The DaemonSet kube-proxy has \(addOn.newImage.text)",
                next: "kubectl -n kube-system describe pods --selector=k8s-app=kube-proxy; "
                    + "kubectl -n kube-system rollout undo daemonset/kube-proxy brings back the old pods meanwhile"
            ).continued(by: Self.continuation)
        }
        func outdated(among nodes: [String]) async throws -> [String] {
            let old = try await KubeProxyPod.all(api, context).filter { !$0.isLeaving && $0.tag != tag }.map(\.node)
            return nodes.filter(old.contains)
        }

        let nodes = try await KubeProxyNodes(api, context)
        let restart = KubeProxyRestart(api: api, timeout: timeout, context: context)
        // The pods that are new already come first: if they fail, no other node must lose its pod.
        let old = try await outdated(among: nodes.names)
        try require(try await restart.problem(ofPodsOn: nodes.names.filter { !old.contains($0) }))
        // The DaemonSet's own rollout takes one node at a time, and stops for good at a node that is down.
        for batch in nodes.batches(of: old) {
            let left = try await outdated(among: batch)
            if !left.isEmpty { try require(try await restart.problem(replacingOn: left)) }
        }
        // The rollout has replaced some pods meanwhile.
        if !old.isEmpty { try require(try await restart.problem(ofPodsOn: old)) }
        let stillOld = try await outdated(among: nodes.names)
        try require(stillOld.isEmpty ? nil : "new pods of kube-proxy do not get \(tag) on \(stillOld.prefix(3).listed)")

        // A node that does not even reach an old Service, such as behind a firewall of its own, proves nothing.
        let answers = try await serviceAnswers(from: Array(nodes.hosts.values))
        let witnesses = nodes.hosts.filter { answers[$0.value.name]?.reachesService == true }
        let unserved = try await restart.unserved(among: witnesses, within: timeout)
        try require(unserved.isEmpty ? nil : "no new Service is reached from \(unserved.prefix(3).listed)")

        var notes: [String] = []
        if !nodes.skipped.isEmpty { notes.append("kube-proxy was not verified on \(nodes.skipped.listed)") }
        if case let untried = nodes.hosts.keys.filter({ witnesses[$0] == nil }).sorted(), !untried.isEmpty {
            notes.append("kube-proxy runs on \(untried.listed), but no Service could be tested from there")
        }
        return notes
    }

    func verifyDNS(_ addOn: AddOn) async throws -> [String] {
        guard addOn.workload.live?["spec", "replicas"]?.integerValue != 0 else { return [] }
        guard addOn.workload.live?["spec", "paused"] != .bool(true) else {
            return ["the Deployment coredns is paused, so its pods get \(addOn.newImage.tag) only when you resume it"]
        }
        let next = "kubectl -n kube-system describe pods --selector=k8s-app=kube-dns, and read their logs"
        try await context.wait(
            within: timeout,
            every: .seconds(2),
            failure: "CoreDNS does not run \(addOn.newImage.text)",
            next: next,
            then: Self.continuation
        ) {
            let question = ["-n", "kube-system", "get", "deployment", "coredns", "-o", "json"]
            return Self.problem(ofRollout: try AddOnObjects.decoded(try await api.kubectl(question, in: context)))
        }

        // One answer shows that CoreDNS works. Whether a node has lost DNS is for the comparison of health, which knows the past.
        var answers: [ServiceProbe.Value] = []
        try await context.wait(
            within: timeout,
            every: .seconds(2),
            failure: "cluster DNS does not work",
            next: next,
            then: Self.continuation
        ) {
            let all = try await serviceAnswers(from: context.target.present(context.cluster.nodes))
            answers = all.sorted { $0.key < $1.key }.map(\.value).filter {
                $0.nameServer != nil && ($0.reachesService == true || $0.answerCode != nil)
            }
            return answers.contains { $0.dnsProblem == nil } ? nil : answers.first?.dnsProblem
        }
        return answers.isEmpty ? ["CoreDNS is ready, but no node could be used to query it"] : []
    }

    /// Why a Deployment's rollout is not over; a replica that finds no node does not count, because it may never have had one.
    static func problem(ofRollout deployment: JSONValue) -> String? {
        func count(_ field: String) -> Int64 { deployment["status", field]?.integerValue ?? 0 }
        guard count("observedGeneration") >= deployment["metadata", "generation"]?.integerValue ?? 0 else {
            return "its rollout has not started"
        }
        let old = count("replicas") - count("updatedReplicas")
        if old > 0 { return "\(old) of \(count("replicas")) pods are still old" }
        return count("availableReplicas") > 0 ? nil : "no new pod is ready"
    }

    /// What the hosts that answer say of the Service `kubernetes` and of DNS.
    private func serviceAnswers(from hosts: [Host]) async throws -> [HostName: ServiceProbe.Value] {
        let services = try await context.freshFacts().read(EssentialServices(api), on: api.master.name)
        let probe = ServiceProbe(services.api)
        let facts = await context.freshFacts(readingAhead: hosts.map { FactRequest(probe, on: $0.name) })
        var answers: [HostName: ServiceProbe.Value] = [:]
        for host in hosts {
            if case .seen(let answer) = await facts.look(at: probe, on: host.name) { answers[host.name] = answer }
        }
        return answers
    }

    private static let continuation = Continuation.resume(
        or: .ignore(Guess.addOns.rawValue, why: "If it was so before")
    )
}
