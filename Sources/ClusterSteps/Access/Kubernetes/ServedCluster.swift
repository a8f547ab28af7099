import ClusterModel
import RunEngine

/// What API servers of a cluster serve: the measure for another one of it.
struct ServedCluster: Codable, Sendable, Hashable {
    /// The uid of kube-system; empty when none could tell.
    let uid: String
    /// The aggregated APIs that answer through any of them.
    let aggregated: [String]
    /// Why nobody can write, when that is so for reasons of the whole cluster, such as a full database.
    var writeProblem: String?

    /// The measure where there is no other API server: any cluster, and that it takes writes.
    static let unknown = ServedCluster(by: [])

    init(by answers: [APIServerReadiness.Value]) {
        let uids = answers.map(\.cluster).filter { !$0.isEmpty }
        let counts = uids.reduce(into: [:]) { $0[$1, default: 0] += 1 }
        let most = counts.values.max()
        uid = uids.first { counts[$0] == most } ?? ""
        aggregated = Set(answers.flatMap(\.aggregated)).sorted()
    }

    /// Why an API server that answers like this must have no clients; nil when it serves what the others do.
    func problem(of answer: APIServerReadiness.Value) -> String? {
        if let problem = answer.problem { return problem }
        if !uid.isEmpty, answer.cluster != uid {
            return "it serves another cluster (uid of kube-system \(answer.cluster), not \(uid))"
        }
        // One that no longer exists was removed, which is nothing to wait for.
        return aggregated.lazy.compactMap { name in
            answer.silent[name].map { "\(name) does not answer through it: \($0)" }
        }
        .first
    }

}

extension StepContext {
    /// Waits until a master's own API server is proven to serve, as `APIServerReadiness` proves it, and to take a write.
    ///
    /// Every step that started an API server, or the etcd below it, ends with this: `try await proveAPIServer(of: host, within:
    /// .seconds(300))`. `loadBalancer.enable-backend` asks for it by itself. The write is a Lease `rollbook-proof` in kube-system,
    /// made and deleted at once: a dry run would not reach etcd. It is measured by `served`, which `served(besides:)` finds out.
    ///
    /// - Throws: `deadline` with what was lacking last, when `patience` is over.
    func proveAPIServer(
        of master: Host,
        by served: ServedCluster = .unknown,
        within patience: Duration
    ) async throws {
        try await wait(
            within: patience,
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

    /// What the cluster serves through another API server than this master's, before that one is taken away or as it comes back.
    func served(besides master: Host) async throws -> ServedCluster {
        let facts = freshFacts()
        for other in target.cluster.hosts(in: .master) where other.name != master.name {
            let look = await facts.look(at: APIServerReadiness(of: other, in: target.cluster), on: other.name)
            guard case .seen(let answer) = look, answer.isReady else { continue }
            var served = ServedCluster(by: [answer])
            do {
                // One write may meet an election in etcd; three in a row do not.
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
        let said = KubernetesAPI.complaint(result.errorOutput.text) ?? ""
        return APIAnswer(isGood: false, text: said).problem(of: "writing")
    }
}
