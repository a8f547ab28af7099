package import ClusterModel
import FoundationEssentials
import Journal

/// What a run will do, decided before anything is done: immutable, and named by the SHA-256 of its bytes.
///
/// Formats are permanent: Format.md of this module says what every field means.
package struct Plan: Sendable, Hashable, Codable {
    /// Version of the plan format that this build writes and executes.
    package static let formatVersion = 1

    package let v: Int
    package let program: String
    package let createdAt: UTCMoment
    package let runbook: String
    package let report: Runbook.Report
    package let inputs: [String: String]
    package let bindings: PlanBindings
    package let cluster: Cluster
    package let hosts: [PlannedHost]
    /// Hosts that an operator left out with `--without`; nil when none.
    package let without: [HostName]?
    /// Kinds of the runbook whose steps an operator left out, sorted; nil when none.
    package let skipped: [String]?
    /// Nil if a run does not compare the cluster's health with that before it.
    package let health: PlannedComparison?
    /// Where the hosts differ from the inventory, and the refusals about needs that were ignored; nil for none.
    package let layout: [String]?
    package let stages: [PlannedStage]
    package let steps: [PlannedStep]
    /// Nil if no step stops pods.
    package var downtime: DowntimeForecast?

    /// Canonical bytes: keys sorted, no white space, integers only.
    package func bytes() throws -> [UInt8] {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        // The encoder holds a tree of all that it is given, several times the size of the bytes. So it gets one step at a time.
        let frame = Plan(
            v: v,
            program: program,
            createdAt: createdAt,
            runbook: runbook,
            report: report,
            inputs: inputs,
            bindings: bindings,
            cluster: cluster,
            hosts: hosts,
            without: without,
            skipped: skipped,
            health: health,
            layout: layout,
            stages: stages,
            steps: [],
            downtime: downtime
        )
        let framed = Array(try encoder.encode(frame))
        // Only a number and names of hosts sort behind it, so the last match is the plan's own member.
        guard let opening = framed.ranges(of: Array(#""steps":["#.utf8)).last else {
            throw OperatorMessage(.fault, "a plan was encoded without its steps")
        }
        var bytes = Array(framed[..<opening.upperBound])
        for (index, step) in steps.enumerated() {
            if index > 0 { bytes.append(UInt8(ascii: ",")) }
            bytes += try encoder.encode(step)
        }
        bytes += framed[opening.upperBound...]
        return bytes
    }

    /// Reads a stored plan; a plan of another format is refused with code `stale`, an unreadable one with `integrity`.
    package static func read(_ bytes: [UInt8], from place: String) throws(OperatorMessage) -> Plan {
        struct Head: Decodable { let v: Int }
        let head: Head
        do { head = try JSONDecoder().decode(Head.self, from: Data(bytes)) } catch {
            throw OperatorMessage(.integrity, at: place, "is not a plan")
        }
        guard head.v == formatVersion else {
            throw OperatorMessage(
                .stale,
                at: place,
                "the plan has format \(head.v), this build of Rollbook writes and executes \(formatVersion)",
                next: "make it again with rollbook plan, or use the Rollbook binary that made it"
            )
        }
        do { return try JSONDecoder().decode(Plan.self, from: Data(bytes)) } catch {
            throw OperatorMessage(.integrity, at: place, "the plan cannot be read: \(error)")
        }
    }

    package func steps(ofStage index: Int) -> [PlannedStep] { steps.filter { $0.stage == index } }

    package var kindsOfSteps: [StepID: String] { Dictionary(steps.map { ($0.id, $0.kind) }) { first, _ in first } }

    /// Reasons why this plan must not be executed: closed gates, and blocked steps in stages where a failure stops the run.
    ///
    /// The whole plan is refused if any host's identity is in doubt, or if no host can be read.
    package var obstacles: [OperatorMessage] {
        let unreadable = hosts.compactMap(\.unreachable)
        let alarms = unreadable.filter { $0.code == .security }
        guard alarms.isEmpty else { return alarms }
        guard unreadable.isEmpty || unreadable.count < hosts.count else { return unreadable }
        if let risk = BlastRadius(of: self).risk { return [risk] }
        let gates = stages.flatMap(\.require).compactMap(\.closed)
        let silent = UnreadableHosts(hosts)
        let blocked = steps.compactMap { step -> OperatorMessage? in
            guard case .blocked(let message) = step.decision else { return nil }
            guard stages[step.stage].onFailure == .hold || message.code == .security else { return nil }
            return silent.cause(of: message) ?? message
        }
        var seen: Set<OperatorMessage> = []
        return (gates + blocked).filter { seen.insert($0).inserted }
    }

    /// Whether executing it would do anything at all.
    package var hasChanges: Bool { steps.contains { !$0.decision.isNothingToDo } }

    /// Steps that are blocked only because a host could not be read.
    package var cutOffSteps: Set<StepID> {
        let silent = UnreadableHosts(hosts)
        return Set(
            steps.lazy.filter { step in
                guard case .blocked(let message) = step.decision else { return false }
                return silent.cause(of: message) != nil
            }.map(\.id)
        )
    }

    /// The exit code of the dry run; with `isCheck`, pending changes have a code of their own.
    package func exitCode(isCheck: Bool) -> ExitCode {
        guard obstacles.isEmpty else { return .mostSevere(obstacles.map(\.code)) }
        if steps.contains(where: \.isBlocked) { return .partial }
        return isCheck && hasChanges ? .changesPending : .done
    }
}

/// What the plan was computed from; a saved plan is refused if any of it has changed.
package struct PlanBindings: Sendable, Hashable, Codable {
    package let inventory: String
    package let runbook: String
    package let knownHosts: String
    /// Digests of the runbooks it includes, at any depth, by name.
    package let includes: [String: String]
    /// Absolute path of the runbook when an operator named a file; nil when it is found by its name.
    package let runbookFile: String?

    package init(
        inventory: String,
        runbook: String,
        knownHosts: String,
        includes: [String: String] = [:],
        runbookFile: String? = nil
    ) {
        self.runbookFile = runbookFile
        self.inventory = inventory
        self.runbook = runbook
        self.knownHosts = knownHosts
        self.includes = includes
    }

    /// A copy with the digests of the included runbooks.
    func adding(_ included: [String: String]) -> PlanBindings {
        PlanBindings(
            inventory: inventory,
            runbook: runbook,
            knownHosts: knownHosts,
            includes: included,
            runbookFile: runbookFile
        )
    }
}

/// A host the plan touches, and the machine it was when the plan was made.
package struct PlannedHost: Sendable, Hashable, Codable {
    package let name: HostName
    package let machineID: String?
    /// Why it could not be read, when it could not.
    package let unreachable: OperatorMessage?
}

/// Hosts that could not be read, by name, for recognising step messages that only repeat that failure.
private struct UnreadableHosts {
    private let messages: [String: OperatorMessage]

    init(_ hosts: [PlannedHost]) {
        messages = hosts.reduce(into: [:]) { $0[$1.name.text] = $1.unreachable }
    }

    /// The host's own failure, if that is the cause of a message about the host or about a step on it.
    func cause(of message: OperatorMessage) -> OperatorMessage? {
        guard let host = message.place?.split(separator: "/").first, let known = messages[String(host)],
            known.code == message.code, known.event == message.event
        else { return nil }
        return known
    }
}

/// Steps on some hosts, in batches.
package struct PlannedStage: Sendable, Hashable, Codable {
    package let name: String
    package let onFailure: RunbookStage.FailurePolicy
    /// Hosts of each batch; a batch begins when the one before ended and its gates are open.
    package let batches: [[HostName]]
    /// Why they are not in the inventory's order; nil when they are.
    package let order: String?
    /// Hosts at the same time within a batch; 0 means the limit of `--parallel`.
    package let parallel: Int
    /// Hosts that may fail before nothing new begins; nil for what `onFailure` says.
    package let maxFailures: Int?
    package let require: [PlannedGate]
    package let gates: [PlannedGate]
    /// Whether the cluster's health is compared before and after each batch; nil for no.
    package let comparesHealth: Bool?
    /// Whether the stage runs at the same time as the one before it; nil for no.
    package var withPrevious: Bool?
}

/// How a run compares the cluster's health with that before it.
package struct PlannedComparison: Sendable, Hashable, Codable {
    /// The hosts that the run is meant to remove.
    package let except: [HostName]
    /// True if the cluster must be up at the end, whatever it was before; otherwise nil.
    package var recovery: Bool?
}

/// A gate, and its state when the plan was made.
package struct PlannedGate: Sendable, Hashable, Codable {
    package let kind: String
    package let parameters: [String: JSONValue]
    package let detail: String?
    package let remarks: [String]
    package let closed: OperatorMessage?
    /// Whether waiting cannot open the gate; nil for no.
    package let isFinal: Bool?
}

/// One step on one host.
package struct PlannedStep: Sendable, Hashable, Codable {
    package enum Outlook: Sendable, Hashable {
        case noop(reason: String)
        /// The step changes nothing, but the operator should know the reason.
        case warning(reason: String, next: String? = nil)
        case change([PlannedChange])
        case unknown(until: String)
        case blocked(OperatorMessage)

        /// Whether the step is decided at its turn, so that facts read during planning do not bind it.
        var isDecidedLater: Bool { if case .unknown = self { true } else { false } }

        package var isNothingToDo: Bool {
            switch self {
            case .noop, .warning: true
            case .change, .unknown, .blocked: false
            }
        }
    }

    package let id: StepID
    package let stage: Int
    package let host: HostName
    package let kind: String
    package let parameters: [String: JSONValue]
    package let stepClass: StepClass
    package let reversal: Reversal
    /// Whether the host's service is reduced while the step runs; nil for no.
    package let takesHostAway: Bool?
    /// Whether the step is part of stopping the whole cluster on purpose; nil for no.
    package let outage: Bool?
    package internal(set) var decision: Outlook
    package internal(set) var preconditions: [Precondition]

    var isBlocked: Bool { if case .blocked = decision { true } else { false } }

    func withNothingToDo(because reason: String) -> Self {
        var step = self
        step.decision = .noop(reason: reason)
        return step
    }
}
