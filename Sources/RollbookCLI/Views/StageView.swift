import ClusterModel
import ClusterSteps
import Journal
import RunEngine

/// One stage of a plan, with the hosts that do the same in one entry.
struct StageView {
    /// Up to this many hosts, every difference between them is shown.
    private static let fewHosts = 8
    /// With more hosts, at most this many variants of a step are shown.
    private static let mostVariants = 3

    let index: Int
    /// The steps that are shown.
    let steps: [PlannedStep]
    private let view: PlanView
    private let stage: PlannedStage
    private let hosts: Set<HostName>

    init(_ view: PlanView, index: Int, steps: [PlannedStep]) {
        self.view = view
        self.index = index
        self.steps = steps
        stage = view.plan.stages[index]
        hosts = Set(steps.map(\.host))
    }

    private var isVerbose: Bool { view.detail == .verbose }

    /// The name of the stage that included this one, which is then named `NAME: ITS OWN`.
    var includer: String? {
        guard !view.plan.bindings.includes.isEmpty, let colon = stage.name.firstRange(of: ": ") else { return nil }
        return String(stage.name[..<colon.lowerBound])
    }

    /// Whether it changes no host, loses nothing and has no finding.
    var isRoutine: Bool {
        stage.require.allSatisfy { $0.closed == nil && $0.remarks.isEmpty }
            && steps.allSatisfy { step in
                let changesNoHost = view.outlines[step.id]?.changesHost == false
                // The plan has no details for this step, and the verdict names what cannot be undone.
                if case .unknown = step.decision { return changesNoHost || step.host == .controller }
                guard case .change(let changes) = step.decision, changesNoHost else { return false }
                if case .irreversible = step.reversal { return false }
                return changes.allSatisfy { differences(of: $0, step).isEmpty }
            }
    }

    var lines: [String] {
        var lines = ["\(index + 1). \(stage.name)\(pace)"]
        for gate in stage.require {
            if let closed = gate.closed {
                lines.append("   gate      \(gate.kind) is CLOSED: \(closed.event)")
            } else if gate.detail != nil || isVerbose || !view.hasVerdict(of: gate) {
                lines.append("   gate      \(gate.kind): \(gate.detail ?? "checked when its turn comes")")
            }
            lines += gate.remarks.map { "             note: \($0)" }
        }
        let served = Set(steps.filter { $0.isToBeDone && view.outlines[$0.id]?.part == nil }.map(\.host))
        let leaving = Set(steps.filter { view.outlines[$0.id]?.part == .leaving }.map(\.host)).intersection(served)
        func part(of step: PlannedStep) -> StepOutline.Part? {
            !isVerbose && leaving.contains(step.host) ? view.outlines[step.id]?.part : nil
        }
        var entries = table(of: steps.map { ($0, part(of: $0)) })
        let back = titles(of: steps.filter { part(of: $0) == .comingBack })
        let gates = stage.gates.map(\.kind).joined(separator: ", ")
        let ending =
            (back.isEmpty ? [] : ["back in service: \(back)"]) + (gates.isEmpty ? [] : ["then wait for \(gates)"])
        if !ending.isEmpty { entries.append("   " + ending.joined(separator: "; ")) }
        return lines + entries
    }

    private func titles(of steps: [PlannedStep]) -> String {
        steps.map { view.outlines[$0.id]?.title ?? $0.kind }.uniqued.joined(separator: ", ")
    }

    private var pace: String {
        let turns = stage.batches.flatMap(\.self)
        var words: [String] = []
        if turns.isEmpty {
            words.append("no hosts")
        } else if turns.count > 1 {
            let sizes = stage.batches.map(\.count)
            let largest = sizes.max() ?? 1
            let manner =
                switch (sizes.count, largest) {
                case (1, _): "at once"
                case (_, 1): "in turn"
                default: "in \(sizes.count) batches: \(sizes[0]) first, at most \(largest)"
                }
            words.append("\(hostList(turns)) \(manner)")
        }
        if let order = stage.order { words.append(order) }
        if stage.withPrevious == true { words.append("with the stage before") }
        if stage.onFailure == .continue { words.append("continues after failures") }
        if let limit = stage.maxFailures { words.append("\(limit) may fail") }
        return words.isEmpty ? "" : "  (\(words.joined(separator: "; ")))"
    }

    /// Steps of one kind that are shown together.
    private struct Entry {
        var steps: [PlannedStep]
        /// The kind, and which of a host's steps of that kind it is.
        let slot: [String]
        /// Whether the step's routine change is in the "out of service" or "back in service" line, and only its other changes are here.
        let isRemark: Bool
    }

    private func table(of steps: [(step: PlannedStep, part: StepOutline.Part?)]) -> [String] {
        let entries = entries(of: steps)
        let names = entries.map(hosts(of:))
        let width = names.map(\.count).max() ?? 0
        let kindWidth = entries.map { $0.steps[0].kind.count }.max() ?? 0
        let indent = String(repeating: " ", count: 3 + width + 2 + kindWidth + 2)
        let leaving = steps.filter { $0.part == .leaving }.map(\.step)
        let positions = Dictionary(uniqueKeysWithValues: steps.enumerated().map { ($1.step.id, $0) })
        var wayOut = leaving.first.flatMap { positions[$0.id] }.map {
            (position: $0, line: "   out of service: \(titles(of: leaving))")
        }

        var lines: [String] = []
        var variants: [[String]: Int] = [:]
        var untold: [PlannedStep] = []
        var toldDifferences: [String: [String]] = [:]
        for (entry, name) in zip(entries, names) {
            let first = entry.steps[0]
            if let due = wayOut, due.position <= positions[first.id] ?? 0 {
                lines.append(due.line)
                wayOut = nil
            }
            if first.isToBeDone, !isVerbose, hosts.count > Self.fewHosts {
                variants[entry.slot, default: 0] += 1
                if variants[entry.slot, default: 0] > Self.mostVariants {
                    untold += entry.steps
                    continue
                }
            }
            let rows = rows(of: entry, told: &toldDifferences[first.kind, default: []])
            lines.append("   \(name.padded(to: width))  \(first.kind.padded(to: kindWidth))  \(rows[0])")
            lines += rows.dropFirst().map { indent + $0 }
        }
        if let wayOut { lines.append(wayOut.line) }
        for kind in untold.map(\.kind).uniqued {
            lines.append(
                "   \(kind) has other changes on \(Set(untold.filter { $0.kind == kind }.map(\.host)).count) more hosts; -v lists them"
            )
        }
        return lines
    }

    private func entries(of steps: [(step: PlannedStep, part: StepOutline.Part?)]) -> [Entry] {
        var entries: [Entry] = []
        var known: [[String]: Int] = [:]
        var occurrences: [[String]: Int] = [:]
        var places: [[String]: Int] = [:]
        var ranks: [Int] = []
        for (step, part) in steps {
            // A host may have a kind twice; its second step is not another host's first.
            occurrences[[step.host.text, step.kind], default: 0] += 1
            let slot = [step.kind, "\(occurrences[[step.host.text, step.kind], default: 0])"]
            if places[slot] == nil { places[slot] = places.count }
            let entry = Entry(steps: [step], slot: slot, isRemark: part != nil)
            guard !entry.isRemark || changes(of: entry).count > 0 else { continue }
            let key = slot + likeness(of: entry)
            if let index = known[key] {
                entries[index].steps.append(step)
            } else {
                known[key] = entries.count
                entries.append(entry)
                ranks.append(isVerbose ? 0 : places[slot] ?? 0)
            }
        }
        return entries.indices.sorted { (ranks[$0], $0) < (ranks[$1], $1) }.map { entries[$0] }
    }

    /// What steps must have in common to be shown together.
    private func likeness(of entry: Entry) -> [String] {
        let step = entry.steps[0]
        var nothingTold: [String] = []
        switch step.decision {
        case .noop, .warning: return rows(of: entry, told: &nothingTold)
        case .blocked(let message): return [view.causes.cause(of: message).description]
        case .change, .unknown:
            let rows = rows(of: entry, told: &nothingTold)
            guard isVerbose else {
                // The diffs must be identical, because they show exactly what is written.
                let summaries = changes(of: entry).map { view.causes.withoutNames(of: step.host, in: $0.summary) }
                return summaries.isEmpty ? rows : summaries + changes(of: entry).flatMap { differences(of: $0, step) }
            }
            return rows + (hosts.count > Self.fewHosts ? [] : [step.host.text])
        }
    }

    private func hosts(of entry: Entry) -> String {
        let isEveryHost = entry.steps.count > 1 && entry.steps.count == stage.batches.reduce(0) { $0 + $1.count }
        return isEveryHost && entry.steps[0].isToBeDone && !isVerbose ? "each" : hostList(entry.steps.map(\.host))
    }

    private func changes(of entry: Entry) -> [PlannedChange] {
        guard case .change(let changes) = entry.steps[0].decision else { return [] }
        return Array(changes.dropFirst(entry.isRemark ? 1 : 0))
    }

    private func differences(of change: PlannedChange, _ step: PlannedStep) -> [String] {
        guard view.detail != .quiet else { return [] }
        guard !isVerbose, view.outlines[step.id]?.listsPaths == true else { return change.diff }
        return change.diff.filter { !$0.hasPrefix(" ") }
    }

    /// `told` has the diff of the previous entry of the same kind; an identical diff is not repeated.
    private func rows(of entry: Entry, told: inout [String]) -> [String] {
        let step = entry.steps[0]
        switch step.decision {
        case .noop(let reason): return ["nothing to do: \(reason)"]
        case .warning(let reason, let next): return ["WARNING: \(reason.followed(by: next))"]
        case .unknown(let until): return ["known only after \(until)"]
        case .blocked:
            let messages = entry.steps.compactMap {
                if case .blocked(let message) = $0.decision { message } else { nil }
            }
            return ["BLOCKED: \(view.causes.merged(messages)[0].event)"]
                + (view.remedy(of: messages).map { [$0] } ?? [])
        case .change: break
        }
        let changes = changes(of: entry)
        let all = changes.flatMap { differences(of: $0, step) }
        let isRepeated = !isVerbose && all.count > 1 && all == told
        told = all
        var rows = changes.flatMap { change in
            let namesItsHost = view.causes.withoutNames(of: step.host, in: change.summary) != change.summary
            let summary = change.summary + (namesItsHost && entry.steps.count > 1 ? "; likewise on the others" : "")
            let lines = differences(of: change, step)
            guard !isRepeated || lines.isEmpty else { return [summary + "; the same lines as above"] }
            return [summary] + lines + (isVerbose ? change.commands.map { "$ \($0)" } : [])
        }
        if isVerbose, case .irreversible(let reason) = step.reversal { rows.append("cannot be undone: \(reason)") }
        return rows.isEmpty ? ["change"] : rows
    }
}
