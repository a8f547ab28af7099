import ClusterModel
import RunEngine
import YAMLParser

/// What a stage is for, where it is not there for its own sake.
enum StagePurpose: String, CaseIterable { case preparation }

/// Reads one stage of a runbook.
struct StageReader {
    private let section: Section
    private let calls: CallReader
    private var log: ProblemLog { section.log }

    init(_ section: Section, calls: CallReader) {
        self.section = section
        self.calls = calls
    }

    /// Returns nil when the stage has no usable name; that is logged.
    func read() -> (stage: RunbookStage, takeOut: TakeOut?)? {
        let name = section.string("name", required: true)
        let problems = log.count
        refuseReference(in: name?.value, section.name("name"), at: name?.mark ?? section.mark, log: log)
        let include = section.string("include")
        let purpose = section.choice("purpose", StagePurpose.self)?.value
        let selector = section.string("on")
        let pace = readPace()
        let groupLabel = section.string("per")
        if let groupLabel, !section.has("serial") {
            log.error("'\(section.name("per"))' needs 'serial'", at: groupLabel.mark)
        }
        let isDeferred = section.boolean("deferred")?.value ?? false
        let withPrevious = section.boolean("withPrevious")
        let comparesHealth = section.boolean("compareHealth")?.value
        let condition = section.string("when").flatMap(inputName)
        let onFailure = section.choice("onFailure", RunbookStage.FailurePolicy.self)?.value ?? .hold
        let maxFailures = readBudget(onFailure)
        let require = readCalls("require", .gate)
        let gates = readCalls("gate", .gate)
        let steps = readCalls("steps", .step)
        let takeOut = TakeOutReader(section: section, calls: calls).read()
        let before = readCalls("before", .step)
        section.finish()
        if let withPrevious, withPrevious.value { checkWithPrevious(onFailure, at: withPrevious) }
        if let include {
            checkInclude(include)
        } else {
            checkOwn(selector)
            checkTakeOut(selector, hasSteps: !steps.isEmpty || log.count > problems)
            if steps.isEmpty, require.isEmpty, gates.isEmpty, log.count == problems {
                log.error(
                    "the stage does nothing",
                    at: section.mark,
                    suggestion: "write its steps, or a gate to wait for"
                )
            }
        }
        guard let name, isStageName(name) else { return nil }
        var stage = RunbookStage(
            name: name.value,
            selector: selector?.value ?? "all",
            pace: takeOut != nil && !section.has("serial") ? .serial([.count(1)]) : pace,
            onFailure: onFailure,
            maxFailures: maxFailures,
            require: require,
            gates: takeOut?.gates(besides: gates) ?? gates,
            steps: takeOut?.steps(before, around: steps) ?? before + steps,
            include: include?.value,
            isPreparation: purpose == .preparation,
            location: log.source.location(section.mark)
        )
        stage.isDeferred = isDeferred
        stage.runsWithPrevious = withPrevious?.value ?? false
        stage.comparesHealth = comparesHealth ?? (takeOut != nil)
        stage.conditions = condition.map { [$0] } ?? []
        stage.groupLabel = groupLabel?.value
        return (stage, takeOut)
    }

    private func inputName(of condition: Located<String>) -> String? {
        guard let found = calls.references.find(in: condition.value, at: condition.mark) else { return nil }
        guard calls.references.isWhole(condition.value), case .input(let input) = found.first else {
            log.error("'\(section.name("when"))' is one ${inputs.…} alone", at: condition.mark)
            return nil
        }
        return input.name
    }

    private func checkWithPrevious(_ onFailure: RunbookStage.FailurePolicy, at value: Located<Bool>) {
        let name = section.name("withPrevious")
        if onFailure != .continue { log.error("'\(name)' needs 'onFailure: continue'", at: value.mark) }
        for key in ["require", "gate", "serial", "takeOut", "include", "deferred"] where section.has(key) {
            log.error("'\(name)' and '\(key)' exclude each other", at: section.keyMark(key))
        }
    }

    private func checkTakeOut(_ selector: Located<String>?, hasSteps: Bool) {
        guard section.has("takeOut") else {
            guard section.has("before") else { return }
            log.error(
                "'\(section.name("before"))' needs 'takeOut'",
                at: section.keyMark("before"),
                suggestion: "write these steps first under 'steps:'"
            )
            return
        }
        if section.has("parallel") {
            log.error(
                "'\(section.name("parallel"))' and 'takeOut' exclude each other",
                at: section.keyMark("parallel"),
                suggestion: "write 'serial', so that the gates are asked between batches"
            )
        }
        if let selector, (try? HostSelector(selector.value))?.picksController == true {
            log.error(
                "the controller has no duties to take out",
                at: selector.mark,
                suggestion: "name hosts after 'on:'"
            )
        }
        if !hasSteps {
            log.error(
                "'\(section.name("takeOut"))' needs 'steps'",
                at: section.keyMark("takeOut"),
                suggestion: "write what is done while a host is out of service"
            )
        }
    }

    private func checkInclude(_ include: Located<String>) {
        _ = runbookName(include, section.name("include"), log: log)
        let keys = [
            "on", "serial", "parallel", "maxFailures", "require", "gate", "steps", "takeOut", "before", "compareHealth",
        ]
        for key in keys where section.has(key) {
            log.error(
                "'\(section.name(key))' and 'include' exclude each other",
                at: section.keyMark(key),
                suggestion: "the included runbook has its own; write a stage before or after it"
            )
        }
    }

    private func checkOwn(_ selector: Located<String>?) {
        if !section.has("on") { section.missing("on") }
        if !["steps", "require", "gate"].contains(where: section.has) { section.missing("steps") }
        guard let selector else { return }
        if selector.value.contains("${") {
            checkReference(selector)
            return
        }
        do throws(HostSelector.Problem) {
            _ = try HostSelector(selector.value)
        } catch {
            log.error("'\(section.name("on"))': \(error.description)", at: selector.mark)
        }
    }

    /// A stage may run where an input says, so that an operator can name the host of a repair.
    private func checkReference(_ selector: Located<String>) {
        guard let found = calls.references.find(in: selector.value, at: selector.mark) else { return }
        let narrowed = selector.value.replacing(/:&(masters|workers|loadBalancers|etcd)$/, with: "")
        guard calls.references.isWhole(narrowed), case .input(let input) = found.first else {
            log.error("'\(section.name("on"))' is a selector, or one ${inputs.…} alone", at: selector.mark)
            return
        }
        guard input.type == .string else {
            log.error(
                "'\(section.name("on"))' expects a string, but ${inputs.\(input.name)} is \(input.type.word)",
                at: selector.mark
            )
            return
        }
    }

    private func readCalls(_ key: String, _ sort: CallReader.Sort) -> [StepCall] {
        section.list(key).enumerated().compactMap { calls.read($1, path: "\(section.name(key))[\($0)]", sort: sort) }
    }

    private func readPace() -> RunbookStage.Pace {
        let serial = section.node("serial")
        let parallel = section.node("parallel")
        if serial != nil, parallel != nil {
            log.error(
                "'\(section.name("parallel"))' and 'serial' exclude each other",
                at: section.keyMark("parallel"),
                suggestion: "keep one of them"
            )
        }
        if let serial { return .serial(batches(serial)) }
        guard let parallel else { return .parallel(cap: nil) }
        if case .scalar("true", .plain) = parallel.content { return .parallel(cap: nil) }
        if case .scalar("false", .plain) = parallel.content {
            log.error(
                "'\(section.name("parallel"))' expects true or a number of hosts",
                at: parallel.mark,
                suggestion: "write 'serial: 1'"
            )
            return .parallel(cap: nil)
        }
        return .parallel(cap: log.integer(parallel, section.name("parallel"), in: 1...10_000)?.value)
    }

    private func readBudget(_ policy: RunbookStage.FailurePolicy) -> HostShare? {
        guard let node = section.node("maxFailures") else { return nil }
        let name = section.name("maxFailures")
        if policy == .continue {
            log.error(
                "'\(name)' and 'onFailure: continue' exclude each other",
                at: section.keyMark("maxFailures"),
                suggestion: "keep one of them"
            )
        }
        return share(node, name, percent: 1...99)
    }

    private func batches(_ node: YAMLNode) -> [HostShare] {
        guard case .sequence(let items) = node.content else { return [batch(node, section.name("serial"))] }
        if items.isEmpty { log.error("'\(section.name("serial"))' names no batch", at: node.mark) }
        return items.enumerated().map { batch($1, "\(section.name("serial"))[\($0)]") }
    }

    private func batch(_ node: YAMLNode, _ name: String) -> HostShare {
        share(node, name, percent: 1...100) ?? .count(1)
    }

    /// A number of hosts, or a percentage of them; what is neither is logged.
    private func share(_ node: YAMLNode, _ name: String, percent range: ClosedRange<Int64>) -> HostShare? {
        if case .scalar(let text, _) = node.content, text.hasSuffix("%") {
            if let percent = ScalarForms.integer(String(text.dropLast())), range.contains(Int64(percent)) {
                return .percent(Int(percent))
            }
            log.error(
                "'\(name)': '\(text.prefix(20))' is not a valid percentage: \(range.lowerBound)% to \(range.upperBound)%",
                at: node.mark
            )
            return nil
        }
        return log.integer(node, name, in: 1...10_000).map { .count($0.value) }
    }

    private func isStageName(_ name: Located<String>) -> Bool {
        guard name.value.count <= 120, !name.value.contains(where: \.isNewline) else {
            log.error("'\(section.name("name"))' is one line of at most 120 characters", at: name.mark)
            return false
        }
        return true
    }
}
