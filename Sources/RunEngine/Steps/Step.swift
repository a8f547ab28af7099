package import ClusterModel
// Steps and facts are written with commands, so whoever imports the engine has them.
@_exported public import RemoteShell

/// A typed action.
///
/// A step file reads top to bottom: parameters, facts, decide, perform, probe, undo.
package protocol Step: RunbookKind {
    associatedtype Output: Codable & Sendable
    static var stepClass: StepClass { get }
    static var reversal: Reversal { get }
    /// What the engine has to know of this step; by default what its kind says.
    var traits: StepTraits { get }
    /// Whether the host does not serve during the step; by default what its traits say.
    func disrupts(_ target: StepTarget) -> Bool
    /// The parts of its host that the step works on, such as `file /etc/hosts`; by default nothing that other steps change.
    var subjects: [StepSubject] { get }
    /// Whether its parameters alone leave it nothing to do, as with a file that has no section for it.
    ///
    /// A stage of only such steps is left out of the plan with its gates, so its hosts need not even be up.
    var hasNothingToApply: Bool { get }

    /// The parameters, completed once during planning with data from the admin machine; `location` is the step's place in its runbook.
    ///
    /// This is also the place to refuse values that are invalid for every host.
    static func completed(
        _ parameters: [String: JSONValue],
        at location: SourceLocation,
        _ views: StepServices
    ) throws -> [String: JSONValue]
    /// The parameters of the steps that one step of a runbook stands for on a host; for nearly every kind, just its own.
    static func instances(of parameters: [String: JSONValue], on target: StepTarget) throws -> [[String: JSONValue]]
    /// The name of something that only one host may use at a time, so that a batch of a serial stage has only one such host.
    func exclusiveUse(in cluster: Cluster) -> String?

    /// The facts `decide` will ask for; read ahead, all of a host in one round trip.
    func facts(on target: StepTarget) -> [FactRequest]
    /// Facts that are the same for every host's step: if each step listed them, the list would grow with the square of the hosts.
    func sharedFacts(in cluster: Cluster) -> [FactRequest]
    /// Whether `decide` reads slow facts that `facts` cannot list; a plan then lets all hosts read them at the same time.
    static var readsWhileDeciding: Bool { get }
    /// Why its host should come last where hosts take turns; nil when the order does not matter to it, as for nearly every step.
    func reasonToBeLast(_ facts: any FactReader, on target: StepTarget) async -> String?
    /// Why the plan leaves its work to another step; nil for nearly every step.
    ///
    /// Unlike `decide`, this is never asked again, so that a run's own changes cannot make both steps skip the work.
    func reasonToLeaveToAnother(_ facts: any FactReader, on target: StepTarget) async -> String?
    /// Why the inventory alone leaves it nothing to do; unlike `decide`, it is also asked for a deferred stage.
    func reasonToSkip(in cluster: Cluster) -> String?
    /// Decides from facts alone what there is to do.
    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision
    func perform(_ context: StepContext) async throws -> Output
    /// Answers for an attempt whose outcome is not known.
    func probe(_ context: StepContext) async throws -> Probe<Output>
    func undo(_ output: Output, _ context: StepContext) async throws
}

extension Step {
    package static var reversal: Reversal { .nothingToUndo }
    package var traits: StepTraits { StepTraits(Self.stepClass, Self.reversal) }
    package func disrupts(_ target: StepTarget) -> Bool { traits.isDisruptive }
    package var subjects: [StepSubject] { [] }
    package var hasNothingToApply: Bool { false }
    package static func completed(
        _ parameters: [String: JSONValue],
        at location: SourceLocation,
        _ views: StepServices
    ) throws -> [String: JSONValue] { parameters }
    package static func instances(
        of parameters: [String: JSONValue],
        on target: StepTarget
    ) throws -> [[String: JSONValue]] { [parameters] }
    package func exclusiveUse(in cluster: Cluster) -> String? { nil }
    package func facts(on target: StepTarget) -> [FactRequest] { [] }
    package func sharedFacts(in cluster: Cluster) -> [FactRequest] { [] }
    package static var readsWhileDeciding: Bool { false }
    package func reasonToBeLast(_ facts: any FactReader, on target: StepTarget) async -> String? { nil }
    package func reasonToLeaveToAnother(_ facts: any FactReader, on target: StepTarget) async -> String? { nil }
    package func reasonToSkip(in cluster: Cluster) -> String? { nil }
    package func undo(_ output: Output, _ context: StepContext) async throws {}
}

/// The role of a step that only supports other steps of its stage on its host.
package enum StepPurpose: Sendable, Hashable {
    /// Prepares the host for the other steps, as a drain does; skipped if there are such steps and they have nothing to do.
    case preparation
    /// Reverses a preparation, as an uncordon does; if nothing was prepared, it only fixes what was left from before.
    case restoration
}

/// Ties a step to the next one on its host that has the same name.
///
/// Once the opening step has started, `abandon` runs the closing step itself. Unlike an undo, that also follows a failure, and never
/// runs twice after an interruption.
package enum StepPairing: Sendable, Hashable {
    case opens(String)
    case closes(String)
}

/// A part of a host that several steps of a plan may work on.
///
/// If an earlier step of the plan changes the same subject, the later step is planned as "known only after" the earlier one, and decided at
/// its turn. After a step that may change anything, this applies to a later step that has nothing to do, or is refused.
package enum StepSubject: Sendable, Hashable {
    /// One thing by its name.
    case thing(String)
    /// The step may change anything, and may depend on anything that other steps change.
    case anything
}

/// How the engine may treat a step.
package struct StepTraits: Sendable, Hashable {
    package var stepClass: StepClass
    package var reversal: Reversal
    /// Whether it changes what runs on its host, or what will: then the run must own the host (the fence).
    package var changesHost: Bool
    /// Whether the host's service is reduced while the step runs; the plan must then keep quorum and one load balancer.
    package var isDisruptive: Bool
    /// Whether it is part of stopping the whole cluster on purpose: then all may be away, and the plan says so.
    package var isOutage: Bool
    /// Nil for a step that does not just support other steps.
    package var purpose: StepPurpose?
    package var pairing: StepPairing?
    /// Whether a resumed run repeats the step, unless a later step of its stage has changed the host; for steps that only read.
    package var expires: Bool
    /// Whether a retry performs the step even if the change is in place, because only the step itself can test that change.
    package var testsOnRetry: Bool

    package init(
        _ stepClass: StepClass,
        _ reversal: Reversal = .nothingToUndo,
        changesHost: Bool? = nil,
        isDisruptive: Bool = false,
        isOutage: Bool = false,
        purpose: StepPurpose? = nil,
        pairing: StepPairing? = nil,
        expires: Bool = false,
        testsOnRetry: Bool = false
    ) {
        self.stepClass = stepClass
        self.reversal = reversal
        self.changesHost = changesHost ?? (stepClass != .read)
        self.isDisruptive = isDisruptive
        self.isOutage = isOutage
        self.purpose = purpose
        self.pairing = pairing
        self.expires = expires
        self.testsOnRetry = testsOnRetry
    }
}

/// Where a step acts: a host of the inventory, or the admin machine when `host` is nil.
package struct StepTarget: Sendable {
    package let host: Host?
    package let cluster: Cluster
    /// Hosts that an operator left out of the plan (`--without`): a step that also uses other hosts must ignore these.
    package let without: [HostName]
    /// Whether no other host of the stage is before it; for what a plan says of steps that do more on the first.
    package internal(set) var isFirst: Bool
    /// For how many hosts a plan decides this step on the same facts; nil in a run, where each host reads its own.
    package internal(set) var plannedHosts: Int?
    /// Whether the run is there to make a backup, and does not just make one on its way.
    package let isInBackupRun: Bool

    package init(
        host: Host?,
        cluster: Cluster,
        without: [HostName] = [],
        isFirst: Bool = true,
        report: Runbook.Report = .none
    ) {
        isInBackupRun = report == .backup
        self.host = host
        self.cluster = cluster
        self.without = without
        self.isFirst = isFirst
    }

    package var name: HostName { host?.name ?? .controller }

    /// The `hosts` that were not left out.
    package func present(_ hosts: [Host]) -> [Host] { hosts.filter { !without.contains($0.name) } }
}

/// The verdict of `decide`.
package enum Decision: Sendable, Hashable {
    /// Nothing to do, and why not.
    case noop(String)
    /// Something is not as it should be, and policy lets it pass: nothing is done about it.
    case warning(String, next: String? = nil)
    case change([PlannedChange])
    /// It cannot be known before the named step ran.
    case unknown(until: String)
    case blocked(OperatorMessage)
    /// The step is refused now, but an earlier step of `kind` in the plan, on any host, would fix the cause.
    case blockedUntil(kind: String, OperatorMessage)

    /// Changes and messages mask the logins of URLs themselves.
    var withLoginsMasked: Decision {
        switch self {
        case .noop(let reason): .noop(reason.withLoginsMasked)
        case .warning(let reason, let next): .warning(reason.withLoginsMasked, next: next?.withLoginsMasked)
        case .change, .unknown, .blocked, .blockedUntil: self
        }
    }
}

/// The answer to "was it done?" after an outcome was lost.
package enum Probe<Output: Sendable>: Sendable {
    /// It was done; the output is what `perform` would have returned.
    case done(output: Output, detail: String)
    case notDone(detail: String)
    case cannotTell(detail: String)
}
