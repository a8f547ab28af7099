import ClusterModel
import RunEngine

/// Moves leases of kube-vip, and with them their addresses, from the step's master to another one.
struct KubeVIPHandover {
    /// The pod on the step's master.
    let from: KubeVIP.Pod
    /// Empty if only the address is left there, as after an attempt that was interrupted.
    let leases: [KubeVIP.Lease]
    let context: StepContext

    private struct NewHolder {
        let master: Host?
        /// Since when the leases no longer name the step's master.
        let since: Duration
    }

    func run(to successors: [KubeVIPMasters.Member]) async throws {
        var next = NewHolder(master: successors.first(where: \.pod.hasAddress)?.master, since: context.time.uptime)
        if !leases.isEmpty { next = try await offer(to: successors) }
        // From 1.0.1 on, a kube-vip that has not noticed the new holder empties the lease when it ends (client-go 0.34, `release`).
        let noticed = next.since + .seconds(from.retryPeriod) + .milliseconds(500)
        try await context.time.sleep(for: max(.zero, noticed - context.time.uptime))

        let endpoint = [from.address, String(from.port)]
        try await context.output(of: RemoteCommand(Script.kubeVipStop, endpoint + [String(from.hasAddress)]))
        // The old kube-vip has announced the VIP until its end, and the clients that are reset should not come back to it.
        await announce(on: next.master)
        try await context.output(of: RemoteCommand(Script.kubeVipRelease, endpoint))
        // Until the release, the old holder has answered ARP requests.
        await announce(on: next.master)
    }

    /// Writes one successor after the other into the leases, until one takes them.
    ///
    /// If none does, they go back. The VIP may have been away meanwhile, because the old holder gives up at its renew deadline.
    private func offer(to successors: [KubeVIPMasters.Member]) async throws -> NewHolder {
        var start: Duration?
        for (master, pod) in successors {
            for name in spellings(of: pod.node) {
                context.progress("handing kube-vip's lease to \(master.name)")
                try await writeHolder(name, through: master)
                let since = start ?? context.time.uptime
                start = since
                let timeout = pod.longestRetry + .seconds(2)
                let holder = try await newHolder(asking: master, among: successors, within: timeout)
                if let holder { return NewHolder(master: holder, since: since) }
            }
        }
        let tried = successors.map(\.master)
        if let master = tried.first { try await writeHolder(leases.first?.holder ?? from.node, through: master) }
        let served = try await context.watchVIP(within: from.longestFailover + .seconds(30))
        let vip =
            if case .notYet(let obstacle) = served { "but \(obstacle.text)" } else { "and the API answers at the VIP" }
        throw OperatorMessage(
            .stepFailed,
            "kube-vip runs on \(tried.map(\.name.text).listed), but does not take the lease that it was given",
            state: "The lease was given back to \(context.target.name), \(vip)",
            next: tried.first.map { Diagnosis.log(of: "kube-vip", on: $0.name) }
        )
    }

    /// Only newer releases write a host name in lower case; the present holder may show which kind this is.
    private func spellings(of node: String) -> [String] {
        let writesLowerCase = leases.contains { $0.holder != from.node }
        return (writesLowerCase ? [node.lowercased(), node] : [node, node.lowercased()]).uniqued
    }

    /// Without a time of renewal, the lease shows when its new holder has written it.
    private func writeHolder(_ name: String, through master: Host) async throws {
        let patch = #"{"spec":{"holderIdentity":\#(BlockYAML.quoted(name)),"renewTime":null}}"#
        for lease in leases {
            _ = try await KubernetesAPI(on: master, in: context.cluster)
                .kubectl(
                    ["-n", lease.namespace, "patch", "lease", lease.name, "--type=merge", "-p", patch],
                    in: context
                )
        }
    }

    /// The master that has renewed the first lease, once other masters have all of them; with a short lease, a third one may win.
    private func newHolder(
        asking master: Host,
        among successors: [KubeVIPMasters.Member],
        within timeout: Duration
    ) async throws -> Host? {
        let fact = KubeVIP(on: master, in: context.cluster)
        let names = leases.map(\.name)
        let result: Awaited<Host> = try await context.watch(within: timeout, every: .milliseconds(200)) {
            guard case .seen(let pod?) = await context.freshFacts().look(at: fact, on: master.name) else {
                return .notYet("\(master.name) does not answer", next: "")
            }
            let now = pod.leases.filter { names.contains($0.name) }
            let lacksAddress = now.contains { $0.name == from.name && pod.holds($0) } && !pod.hasAddress
            let haveMoved = now.allSatisfy { $0.isRenewed && !from.holds($0) }
            guard let first = now.first, haveMoved, !lacksAddress else {
                return .notYet("\(master.name) has not taken the lease yet", next: "")
            }
            return .done(successors.first { $0.pod.holds(first) }?.master ?? master)
        }
        guard case .done(let holder) = result else { return nil }
        return holder
    }

    /// kube-vip does that itself only every three seconds, so a failure here costs no more than those.
    private func announce(on master: Host?) async {
        guard let master, from.hasAddress else { return }
        _ = try? await context.output(of: RemoteCommand(Script.announceVip, [from.address]), on: master)
    }
}
