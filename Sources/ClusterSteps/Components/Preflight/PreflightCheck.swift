import ClusterModel
import RunEngine

/// What a check found on a host.
enum Assessment: Sendable, Hashable {
    case ok(String)
    /// Not as it should be, but nothing that keeps a cluster from working.
    case warn(String, remedy: String? = nil)
    /// Must be fixed, and not by Rollbook; with the literal command or action that fixes it.
    case fail(String, remedy: String?)
    /// Must be fixed, and can be: what would be changed, and the command that does it.
    case fixable(String, [PlannedChange], RemoteCommand)
    /// It cannot be known before the named kind fixed something.
    case later(String)
}

/// A check of one concern on one host: read-only facts, a verdict, and where one is safe, a verified fix.
///
/// Guarantee: a fix counts only when the same assessment, on facts read afterwards, passes. Assessments
/// look at the present state *and* at what the next boot will make of it, so what they find in order survives a restart.
protocol PreflightCheck: Step where Output == PreflightProof {
    /// Its name in inventories, options and reports: `swap`.
    static var name: String { get }
    /// The name of its stage in plans.
    static var title: String { get }
    /// Whether what it finds stays until an operator acts, so that a gate does not wait for it; false by default.
    static var isLasting: Bool { get }
    /// Whether to fix what can be fixed safely; always false unless it is a `FixingCheck`.
    var fix: Bool { get }
    /// Whether the host has anything to check here at all.
    func concerns(_ host: Host, in cluster: Cluster) -> Bool
    func assess(_ facts: any FactReader, on host: Host) async throws -> Assessment
}

/// A check that can return `.fixable`; it declares the parameter `fix`.
protocol FixingCheck: PreflightCheck {}

extension FixingCheck {
    static var stepClass: StepClass { .guarded }
    static var reversal: Reversal { .irreversible(reason: "a fix is not rolled back") }
    /// Without `fix` it only reads, so its run need not own the host.
    var traits: StepTraits { fix ? StepTraits(Self.stepClass, Self.reversal) : StepTraits(.read) }
}

/// What a host looked like after a fix.
struct PreflightProof: Codable, Sendable {
    let finding: String

    init(finding: String) { self.finding = finding }
}

extension PreflightCheck {
    static var kind: String { "preflight.\(name)" }
    static var stepClass: StepClass { .read }
    static var isLasting: Bool { false }
    var fix: Bool { false }
    /// Runbooks may pass `fix` to a check that has nothing to fix.
    static var ignoredParameters: [ParameterSignature] { [ParameterSignature("fix", .boolean, "")] }

    func concerns(_ host: Host, in cluster: Cluster) -> Bool { host.role != .loadBalancer }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        try await verdict(facts, on: target)
    }

    /// What the assessment and the inventory's policy make of a host.
    func verdict(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        guard let host = target.host else { return .noop("this check is for hosts only") }
        guard concerns(host, in: target.cluster) else { return .noop("not for a \(host.role.displayName)") }
        let policy = target.cluster.policy(of: Self.name)
        guard policy.severity != .off else { return .noop("turned off in the inventory") }
        switch try await assess(facts, on: host) {
        case .ok(let finding): return .noop(finding)
        case .warn(let finding, let remedy): return .warning(finding, next: remedy)
        case .later(let kind) where fix: return .unknown(until: kind)
        case .later(let kind):
            return unfixed(
                "the result is known only once \(kind) passes",
                "rollbook plan preflight --on \(host.name)",
                policy
            )
        case .fixable(_, let changes, _) where policy.fix && fix: return .change(changes)
        case .fail(let finding, let remedy): return unfixed(finding, remedy, policy)
        case .fixable(let finding, _, _):
            let permission =
                policy.fix ? "" : "allow the fix in the inventory (preflight: \(Self.name)), then "
            return unfixed(finding, permission + Self.fixing(host), policy)
        }
    }

    /// The command that shows what the check would change on a host, asks, and changes it.
    static func fixing(_ host: Host) -> String {
        "rollbook run preflight --on \(host.name) --only \(name) --fix"
    }

    /// A finding that this step does not fix, as severe as the inventory says.
    private func unfixed(_ finding: String, _ remedy: String?, _ policy: CheckPolicy) -> Decision {
        guard policy.severity == .fail else { return .warning(finding, next: remedy) }
        return .blocked(OperatorMessage(.refused, finding, state: "Nothing was changed", next: remedy))
    }

    func perform(_ context: StepContext) async throws -> PreflightProof {
        guard let host = context.target.host else { throw StepFault("a check is about hosts") }
        switch try await assess(context.facts, on: host) {
        case .ok(let finding), .warn(let finding, _): return PreflightProof(finding: finding)
        case .fail(let finding, let remedy): throw OperatorMessage(.stepFailed, finding, next: remedy)
        case .later(let kind): throw OperatorMessage(.stepFailed, "it still waits for \(kind)")
        case .fixable(_, _, let command):
            try await context.guarded(command, deadline: .seconds(300))
        }
        switch try await assess(context.freshFacts(), on: host) {
        case .ok(let finding), .warn(let finding, _): return PreflightProof(finding: finding)
        case .later(let kind): throw OperatorMessage(.stepFailed, "the fix ran, but it still waits for \(kind)")
        case .fail(let finding, _), .fixable(let finding, _, _):
            throw OperatorMessage(.stepFailed, "the fix ran, but the problem remains: \(finding)")
        }
    }

    func probe(_ context: StepContext) async throws -> Probe<Output> {
        guard let host = context.target.host else { return .cannotTell(detail: "a check is about hosts") }
        switch try await assess(context.facts, on: host) {
        case .ok(let finding), .warn(let finding, _):
            return .done(output: PreflightProof(finding: finding), detail: finding)
        case .fail(let finding, _): return .cannotTell(detail: finding)
        case .later(let kind): return .cannotTell(detail: "it waits for \(kind)")
        case .fixable(let finding, _, _): return .notDone(detail: finding)
        }
    }
}
