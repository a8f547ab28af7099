import Foundation
import Testing

/// Kills Rollbook while steps work that change something, over a whole run. The journal says where each kill fell.
actor StepKills {
    enum Density {
        /// At the start of one step of each kind, and in the middle of a long one of each kind in each stage.
        case eachKind
        /// The same for every step.
        case eachStep
        /// As `eachStep`, and once in each wait after a step, where the gates run.
        case eachStepAndGate
    }

    private struct OpenStep {
        let intent: RunFolder.Record
        let since = ContinuousClock.now
    }

    /// The journal has no record for the start of a gate, so a pause after a step stands for it.
    private static let pause = Duration.milliseconds(500)
    private static let middle = Duration.seconds(12)
    /// A shorter step may end before its kill.
    private static let surelyHitMilliseconds = 2000

    private let density: Density
    private let runs: String
    private let earlierRuns: Set<String>
    private let hosts = StepKills.names(in: Lab.here.state + "/hosts")
    private var offset: UInt64 = 0
    private var open: [String: OpenStep] = [:]
    private var hitAtStart: Set<String> = []
    private var hitInMiddle: Set<String> = []
    /// When the last step ended, until the next one begins or a kill falls.
    private var idleSince: ContinuousClock.Instant?
    private var wasKilledIdle = false
    private var gates: Set<String> = []
    private(set) var count = 0
    private(set) var kinds: Set<String> = []

    /// For the next run of this controller; `ROLLBOOK_KILL_EACH_STEP` raises the density to `eachStep`.
    init(_ density: Density, of controller: Controller) {
        let isRaised = ProcessInfo.processInfo.environment["ROLLBOOK_KILL_EACH_STEP"] != nil && density == .eachKind
        self.density = isRaised ? .eachStep : density
        runs = controller.state + "/runs"
        earlierRuns = Self.names(in: runs)
    }

    /// Returns when the program has ended, or has been killed at the next place that is due.
    func watch(_ running: RunningProcess) async throws {
        while !running.hasEnded {
            try readJournal()
            if isGateDue || open.contains(where: { isDue($0.key, $0.value) }) { return try running.kill() }
            try await Task.sleep(for: .milliseconds(25))
        }
    }

    /// Notes the steps that the killed program has left without an outcome.
    func noteKill() throws {
        try readJournal()
        count += 1
        wasKilledIdle = idleSince != nil && open.isEmpty
        idleSince = nil
        for (id, step) in open {
            kinds.insert(RunFolder.kind(of: id))
            hitAtStart.insert(startKey(id))
            if step.since.duration(to: .now) >= Self.middle { hitInMiddle.insert(middleKey(id)) }
        }
    }

    func expectEveryPlaceHit() throws {
        try readJournal()
        let long = (run?.changes ?? []).filter { $0.durationMs ?? 0 >= Self.surelyHitMilliseconds }
        let missed = Set(long.compactMap(\.step).map(startKey)).subtracting(hitAtStart)
        print("killed \(count) times, in: \(kinds.sorted().joined(separator: " "))")
        #expect(!kinds.isEmpty && missed.isEmpty, "no kill fell into \(missed.sorted())")
        guard density == .eachStepAndGate else { return }
        print("killed in these gates: \(gates.sorted().joined(separator: " "))")
        #expect(!gates.isEmpty, "no kill fell into a gate")
    }

    private var isGateDue: Bool {
        guard density == .eachStepAndGate, open.isEmpty, let idleSince else { return false }
        return idleSince.duration(to: .now) >= Self.pause
    }

    private func isDue(_ id: String, _ step: OpenStep) -> Bool {
        let age = step.since.duration(to: .now)
        if hitAtStart.contains(startKey(id)) { return age >= Self.middle && !hitInMiddle.contains(middleKey(id)) }
        guard step.intent.class == "guarded", let operation = step.intent.op else { return age >= .milliseconds(50) }
        return age >= .seconds(1) || hosts.contains { has(operation, on: $0) }
    }

    private func has(_ operation: String, on host: String) -> Bool {
        Self.names(in: "\(Lab.here.state)/hosts/\(host)/root/var/lib/rollbook-host/ops").contains {
            $0.hasPrefix(operation)
        }
    }

    private func startKey(_ id: String) -> String { density == .eachKind ? RunFolder.kind(of: id) : id }

    private func middleKey(_ id: String) -> String {
        density == .eachKind ? "\(id.prefix { $0 != "." }) \(RunFolder.kind(of: id))" : id
    }

    var runID: String? { Self.names(in: runs).subtracting(earlierRuns).max() }

    private var run: RunFolder? { runID.map { RunFolder(path: "\(runs)/\($0)") } }

    private func readJournal() throws {
        guard let file = run.flatMap({ FileHandle(forReadingAtPath: $0.journal) }) else { return }
        defer { try? file.close() }
        try file.seek(toOffset: offset)
        guard let new = try file.readToEnd(), let end = new.lastIndex(of: UInt8(ascii: "\n")) else { return }
        offset += UInt64(end + 1)
        for record in RunFolder.records(in: new[...end]) { note(record) }
    }

    private func note(_ record: RunFolder.Record) {
        if record.isAboutStep, let id = record.step {
            open[id] = record.beginsChange ? OpenStep(intent: record) : nil
            idleSince = record.outcome == nil ? nil : .now
            wasKilledIdle = false
        } else if let gate = record.gate, wasKilledIdle {
            gates.insert(gate)
            wasKilledIdle = false
        } else if record.type == "run.end" {
            idleSince = nil
        }
    }

    private static func names(in folder: String) -> Set<String> {
        Set((try? FileManager.default.contentsOfDirectory(atPath: folder)) ?? [])
    }
}
