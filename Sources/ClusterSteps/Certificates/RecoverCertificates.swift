import ClusterModel
import RunEngine

/// `certificates.recover`: issues again those of a master's certificates that no client would accept; needs no API.
///
/// Servers load a new certificate while they run. Only components that are down, or cut off by a certificate that they hold in memory, are
/// restarted, so all masters can do this at once; etcd needs that to regain its quorum.
struct RecoverCertificates: RepeatableStep {
    static let kind = "certificates.recover"
    static let summary = "Issue a master's expired or damaged certificates again, without the API"
    static let stepClass = StepClass.guarded

    @Parameter("more names or addresses that the API server's certificate must have") var names: [String] = []

    static func completed(
        _ parameters: [String: JSONValue],
        at location: SourceLocation,
        _ views: StepServices
    ) throws -> [String: JSONValue] {
        for case .string(let name) in parameters["names"]?.arrayValue ?? []
        where IPAddress(name) == nil && name.wholeMatch(of: /(\*\.)?[A-Za-z0-9.-]+/) == nil {
            throw OperatorMessage(.usage, at: "names", "'\(name)' is not a valid DNS name or address")
        }
        return parameters
    }

    func facts(on target: StepTarget) -> [FactRequest] { target.certificateFacts }

    /// Where clients connect by name, the certificate needs no VIP.
    private func missingNames(_ state: PKIState.Value, _ cluster: Cluster) -> [String] {
        let wanted = names + [state.endpoint, IPAddress(state.endpoint) == nil ? "" : cluster.vip ?? ""]
        return Set(wanted).sorted().filter { name in
            !name.isEmpty && !state.names.contains { $0 == name || IPAddress.areSame($0, name) }
        }
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let state = try await facts.certificates(on: target.name)
        let now = try facts.now
        let broken = state.leaves.filter { $0.problem(at: now) != nil }
        let missing = missingNames(state, facts.cluster)
        try state.requireKeys(
            of: broken.filter { $0.condition != .distrusting }.map(\.authority) + (missing.isEmpty ? [] : ["ca"])
        )
        let findings =
            (state.authorities + broken).compactMap { $0.problem(at: now) }
            + missing.map { "apiserver lacks the name \($0)" }
            + Set(state.pending).sorted().map { "\($0) was not restarted" }
        guard !findings.isEmpty else { return .noop("its \(state.leaves.count) certificates are valid") }
        return .change([
            PlannedChange(
                "issue certificates for one year, and restart the components that cannot work",
                diff: findings.map { "  \($0)" }
            )
        ])
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        let state = try await context.facts.certificates(on: context.target.name)
        let missing = missingNames(state, context.cluster)
        let broken = state.leaves.filter {
            $0.problem(at: context.time.now) != nil || $0.name == "apiserver" && !missing.isEmpty
        }
        try await Self.reissue(broken.map(\.name), adding: missing, context)
        try await context.guarded(context.cluster.paths.command(Script.restartPending), deadline: .minutes(5))
        try await context.proveAPIServer(of: context.target.requiredHost, within: .minutes(5))
        return StepNote("certificates of \(context.target.name) recovered")
    }

    /// Issues these certificates again; the API server's gets `names` besides its own.
    static func reissue(_ leaves: [String], adding names: [String], _ context: StepContext) async throws {
        let more = names.map { (IPAddress($0) == nil ? "DNS:" : "IP:") + $0 }.joined(separator: ",")
        try await context.output(
            of: context.cluster.paths.command(Script.recoverCertificates, [context.run.text, more] + leaves)
        )
    }
}
