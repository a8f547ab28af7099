import Testing

extension Lab {
    /// Runs `body` while workloads and Nodes keep changing.
    func whileBusy(_ body: @Sendable @escaping () async throws -> Void) async throws {
        let answer = try await helper("busy", []).run { running in
            try await running.line(with: "round 2", within: .seconds(180))
            let outcome = await Result { try await body() }
            try running.terminate()
            try outcome.get()
        }
        print("the cluster was kept busy for \(answer.lines.count) rounds")
        #expect(answer.lines.count > 6, "\(answer)")
    }
}
