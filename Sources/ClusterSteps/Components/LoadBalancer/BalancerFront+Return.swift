import ClusterModel
import RunEngine

/// Only a server that a run has drained is enabled. It is back when each load balancer reports it `UP` and past its slow start.
extension BalancerFront {
    func decideReturn(_ terms: ReturnTerms, _ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let found = try await Balancers(facts, for: target, areNeeded: terms.isRequired)
        guard !found.members.isEmpty else { return terms.decisionWithoutDrainedServers }
        guard found.members.contains(where: { $0.own.contains { !$0.isAway || $0.heldBy != nil } }) else {
            return .noop("an operator took it out of service; left unchanged")
        }
        guard found.members.contains(where: { $0.own.contains { $0.heldBy != nil } }) else {
            return terms.decisionWithoutDrainedServers
        }
        let paths = found.members.flatMap { member in
            member.own.filter { $0.heldBy != nil }.map {
                "\(member.host.name): set server \($0.path) state ready"
            }
        }
        return .change([
            PlannedChange(
                "verify that the API server of \(target.name) serves, enable it where a run drained it, and wait until its checks pass",
                commands: paths
            )
        ])
    }

    func readmit(after record: DrainRecord?, _ terms: ReturnTerms, _ context: StepContext) async throws -> ReturnRecord
    {
        let told = !terms.isRequired ? Set((record?.servers ?? []).map(\.balancer)) : nil
        let enabled = try await BalancerRelease.release(.api, heldBy: nil, on: told, context)
        return try await context.wait(within: terms.timeout, every: .seconds(2), failure: "it is not in full service") {
            let now = try await look(terms, context)
            let late = now.members.flatMap { member in
                member.own.filter { !$0.isAway && !$0.isInFullService }.map { (member.host.name, $0) }
            }
            guard let (balancer, server) = late.first else {
                let left = now.members.flatMap { member in
                    member.own.filter(\.isAway).map { "\(member.host.name): \($0.path)" }
                }
                return .done(ReturnRecord(enabled: enabled, left: left))
            }
            return .notYet(
                "\(balancer) has \(server.path) as \(server.displayName)"
                    + (server.operation == 1 ? ", in slow start" : ""),
                next: "\(Diagnosis.journal(of: "haproxy", on: balancer)) shows why its check fails"
            )
        }
    }

    private func look(_ terms: ReturnTerms, _ context: StepContext) async throws -> Balancers {
        try await Balancers(context.freshFacts(), for: context.target, areNeeded: terms.isRequired)
    }

    func hasReturned(_ terms: ReturnTerms, _ context: StepContext) async throws -> Probe<ReturnRecord> {
        let now = try await look(terms, context)
        let own = now.members.flatMap(\.own)
        guard !own.isEmpty, own.allSatisfy({ $0.heldBy == nil && ($0.isAway || $0.isInFullService) }) else {
            return .notDone(detail: "it is not back in service on every load balancer")
        }
        let left = own.filter(\.isAway).map(\.path)
        return .done(
            output: ReturnRecord(enabled: [], left: left),
            detail: "it is in service wherever no operator took it out"
        )
    }
}
