import ClusterModel
import RunEngine

/// What a cluster's API servers serve, as the baseline for checking another of its API servers.
struct ServedCluster: Codable, Sendable, Hashable {
    /// The uid of kube-system; empty if no API server reported it.
    let uid: String
    /// The aggregated APIs that answer through any of them.
    let aggregated: [String]
    /// Why writes fail in the whole cluster, if they do, for example because the database is full.
    var writeProblem: String?

    /// The baseline if there is no other API server: any cluster is accepted, and writes must succeed.
    static let unknown = ServedCluster(by: [])

    init(by answers: [APIServerReadiness.Value]) {
        let uids = answers.map(\.cluster).filter { !$0.isEmpty }
        let counts = uids.reduce(into: [:]) { $0[$1, default: 0] += 1 }
        let most = counts.values.max()
        uid = uids.first { counts[$0] == most } ?? ""
        aggregated = Set(answers.flatMap(\.aggregated)).sorted()
    }

    /// Why an API server with this answer must not get clients; nil if it serves what the others do.
    func problem(of answer: APIServerReadiness.Value) -> String? {
        if let problem = answer.problem { return problem }
        if !uid.isEmpty, answer.cluster != uid {
            return "it serves another cluster (uid of kube-system \(answer.cluster), not \(uid))"
        }
        // Do not wait for an aggregated API that has been removed.
        return aggregated.lazy.compactMap { name in
            answer.silent[name].map { "\(name) does not answer through it: \($0)" }
        }
        .first
    }

}

extension StepContext {
    /// Waits until a master's own API server passes `APIServerReadiness` and accepts a write.
    ///
    /// Every step that starts an API server or its etcd ends with this call, and `loadBalancer.enable-backend` makes it automatically. The
    /// write creates the Lease `rollbook-proof` in kube-system and deletes it at once, because a dry run would not reach etcd. The baseline
    /// is `served`, which comes from `served(besides:)`.
    ///
    /// - Throws: `deadline` with the last problem, when the timeout expires.
    func proveAPIServer(
        of master: Host,
        by served: ServedCluster = .unknown,
        within timeout: Duration
    ) async throws {
        try await wait(
            within: timeout,
            every: .seconds(2),
            failure: "the API server of \(master.name) does not serve",
            next: Diagnosis.log(of: "kube-apiserver", on: master.name)
        ) {
            try await problem(of: master, by: served)
        }
    }

    private func problem(of master: Host, by served: ServedCluster) async throws -> String? {
        let answer: APIServerReadiness.Value
        do {
            answer = try await freshFacts().read(APIServerReadiness(of: master, in: target.cluster), on: master.name)
        } catch  where error.message.code != .security { return error.message.event }
        if let problem = served.problem(of: answer) { return problem }
        guard served.writeProblem == nil else { return nil }
        do { return try await writeProblem(through: master) } catch let error as TransportError
            where error.message.code != .security
        {
            return error.message.event
        }
    }

    /// What the cluster serves through another master's API server, read before this master is taken out or put back.
    func served(besides master: Host) async throws -> ServedCluster {
        let facts = freshFacts()
        // In a restore, clients would stay blocked while Rollbook waits for a master that is switched off.
        for other in target.present(target.cluster.hosts(in: .master)) where other.name != master.name {
            let look = await facts.look(at: APIServerReadiness(of: other, in: target.cluster), on: other.name)
            guard case .seen(let answer) = look, answer.isReady else { continue }
            var served = ServedCluster(by: [answer])
            do {
                // One write may fail during an etcd election, but three in a row do not.
                for _ in 1...3 {
                    served.writeProblem = try await writeProblem(through: other)
                    if served.writeProblem == nil { break }
                    try await time.sleep(for: .seconds(2))
                }
                return served
            } catch is TransportError { continue }
        }
        return .unknown
    }

    private func writeProblem(through master: Host) async throws -> String? {
        let api = KubernetesAPI(on: master, in: target.cluster)
        let result = try await api.run(api.command(Script.servedClusterWrite, limit: .seconds(5)), in: self)
        if result.succeeded { return nil }
        let complaintText = KubernetesAPI.complaint(result.errorOutput.text) ?? ""
        return APIAnswer(isGood: false, text: complaintText).problem(of: "writing")
    }
}
