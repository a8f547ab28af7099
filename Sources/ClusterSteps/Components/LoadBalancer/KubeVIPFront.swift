import ClusterModel
import RunEngine

/// kube-vip as a static pod of each master: the master that holds a lease has its addresses, and gets all of their clients.
///
/// A drain writes another master into the leases, and stops the old kube-vip only once that master has taken them. So an IPv4 address is
/// never away. The leases stay with the new holder, because moving them back would reset the connections again.
struct KubeVIPFront: APIFront {
    func decideLeaving(_ terms: DrainTerms, _ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let masters = await KubeVIPMasters(facts, on: target)
        guard let own = try masters.pod(on: target.name) else {
            return .warning(
                "it has no manifest of kube-vip, so it never has the VIP",
                next: KubeVIPMasters.wayToInstall
            )
        }
        let (able, obstacles) = await masters.successors(of: target.name, facts)
        guard let next = able.first else {
            let reasons = obstacles.isEmpty ? ["the other masters are left out"] : obstacles.map(\.text)
            let event = "no other master can take the VIP \(own.address): \(reasons.joined(separator: "; "))"
            let advice = obstacles.first?.next ?? "plan again without --without"
            // A master whose API server is down has lost the VIP already, and its repair must not wait.
            let isLost = own.problemOfLeases != nil && !own.hasAddress
            return isLost && !terms.isRequired ? .warning(event, next: advice) : .blocked(.refusal(event, next: advice))
        }

        // Without the lease there is nothing to hand over, and the end of this kube-vip would take the VIP away.
        let isOnlyHolder = own.hasAddress && masters.pods.count(where: \.pod.hasAddress) == 1
        if isOnlyHolder, own.hasLease, !next.pod.leases.contains(where: own.holds) {
            return .blocked(
                .refusal(
                    "it has the VIP, but the lease \(own.namespace)/\(own.name) does not name \(own.node)",
                    next:
                        "if kube-vip gets these names from flags or a file, set vip_leasename and vip_nodename in \(own.manifest) instead"
                )
            )
        }

        let holder = next.pod.holder.isEmpty ? "no master" : next.pod.holder
        // Only IPv4 addresses have the label by which the copy is found again.
        let copy = "ip addr add \(own.address)/32 dev lo, until the open requests are answered"
        let move = PlannedChange(
            "if \(target.name) has the VIP at its turn (now \(holder) has it), hand kube-vip's lease to "
                + "\(able.map(\.master.name.text).joined(separator: " or ")); open connections are reset",
            commands: own.leases.map { "kubectl -n \($0.namespace) patch lease \($0.name)" }
                + (own.address.contains(":") ? [] : [copy]) + [
                    "kill the process of kube-vip", "ss -K src \(own.address)",
                    "afterwards, if kube-vip stays in its back-off: systemctl try-restart kubelet",
                ]
        )
        return await terms.checking(
            .change([move] + Self.remarks(on: own).map { PlannedChange($0) }),
            facts,
            on: target
        )
    }

    private static func remarks(on pod: KubeVIP.Pod) -> [String] {
        var remarks: [String] = []
        if pod.carriesServices {
            remarks.append("the addresses of Services leave this master with the VIP, and their connections break")
        }
        if pod.electsPerService {
            remarks.append(
                "warning: with svc_election, the addresses of Services are not moved first; "
                    + "those on this master can be away for \(pod.longestFailover.brief)"
            )
        }
        // The new holder's duplicate address detection fails while the old one has the address.
        if pod.address.contains(":") {
            remarks.append("warning: an IPv6 VIP can be away for some seconds when it moves")
        }
        if pod.keepsAddress == true {
            remarks.append(
                "warning: with vip_preserve_on_leadership_loss, this master can keep the VIP too, and the drain then fails"
            )
        }
        if pod.balances {
            remarks.append("warning: with lb_enable, the VIP's holder still sends clients to this master")
        }
        return remarks
    }

    func leave(_ terms: DrainTerms, _ context: StepContext) async throws -> DrainRecord {
        let master = try context.target.requiredHost
        var record = DrainRecord(served: try await context.served(besides: master))
        // A kube-vip that starts again may win a lease that happens to be free.
        for handovers in 0... {
            let (own, successors) = try await waitForSuccessors(terms, context)
            guard let own, let witness = successors.first else { return record }
            record.ranKubeVIP = record.ranKubeVIP ?? own.isRunning
            let held = witness.pod.leases.filter(own.holds)
            if held.isEmpty, !own.hasAddress {
                try await waitUntilServed(within: own.longestFailover + .seconds(30), context)
                return record
            }
            guard handovers < 3 else { break }
            try await KubeVIPHandover(from: own, leases: held, context: context).run(to: successors)
        }
        throw OperatorMessage(
            .stepFailed,
            "kube-vip on \(master.name) takes the VIP back after each handover",
            next: Diagnosis.log(of: "kube-vip", on: master.name)
        )
    }

    /// Another master's kube-vip may be starting again after that master's turn.
    private func waitForSuccessors(
        _ terms: DrainTerms,
        _ context: StepContext
    ) async throws -> (own: KubeVIP.Pod?, successors: [KubeVIPMasters.Member]) {
        try await context.wait(within: .minutes(1), failure: "the master cannot be drained") {
            let facts = await context.freshFacts(readingAhead: context.target.factsOfFront)
            if case .blocked(let refusal) = try await decideLeaving(terms, facts, on: context.target) {
                return .notYet(refusal.event, next: refusal.next ?? "")
            }
            if let shortage = await terms.shortage(facts, on: context.target) {
                return .notYet(shortage.event, next: shortage.next ?? "")
            }
            let masters = await KubeVIPMasters(facts, on: context.target)
            return .done(
                (
                    try masters.pod(on: context.target.name),
                    await masters.successors(of: context.target.name, facts).able
                )
            )
        }
    }

    private func waitUntilServed(within timeout: Duration, _ context: StepContext) async throws {
        guard case .notYet(let obstacle) = try await context.watchVIP(within: timeout) else { return }
        throw OperatorMessage(
            .deadline,
            "the API does not answer at the VIP after \(timeout.brief): \(obstacle.text)",
            next: obstacle.next
        )
    }

    func hasLeft(_ terms: DrainTerms, _ context: StepContext) async throws -> Probe<DrainRecord> {
        .notDone(detail: "it is safe to repeat")
    }

    func readmit(after record: DrainRecord?, _ terms: ReturnTerms, _ context: StepContext) async throws -> ReturnRecord
    {
        if record?.ranKubeVIP == true { try await context.waitForKubeVIP(within: terms.timeout) }
        return ReturnRecord()
    }
}
