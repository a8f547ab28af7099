package import ClusterModel

/// A runbook: inputs, then stages of steps on selectors.
///
/// The typed form of a YAML file, not yet bound to a cluster.
package struct Runbook: Sendable, Hashable {
    package var name: String
    package let summary: String
    package let inputs: [RunbookInput]
    package let stages: [RunbookStage]
    /// `sha256:…` of the file's bytes; plans bind it.
    package let digest: String
    package var report = Report.none
    package var hops = Hops.all
    package var help = RunbookHelp()
    /// Whether its runs compare the cluster's health with that before them; nil leaves that to its stages and includes.
    package var comparesHealth: Bool?
    /// Whether it repairs a broken cluster, which must be up at the end.
    package var isRecovery = false
    package var needs: [ClusterNeed] = []

    /// Whether all minor versions are run or only the first, if an input has `laterHops`.
    package enum Hops: String, Sendable, Hashable, CaseIterable { case all, first }

    /// What its runs count as for the inventory's `backup.ping`, and for the metrics of backup runs.
    package enum Report: String, Sendable, Hashable, Codable, CaseIterable { case none, backup }

    package init(
        name: String,
        summary: String,
        inputs: [RunbookInput] = [],
        stages: [RunbookStage],
        digest: String
    ) {
        self.name = name
        self.summary = summary
        self.inputs = inputs
        self.stages = stages
        self.digest = digest
    }
}

/// A value that an operator may give with its flag, or with `--set name=value`.
package struct RunbookInput: Sendable, Hashable {
    package let name: String
    package let type: ParameterType
    package let isRequired: Bool
    package let defaultValue: String?
    package let summary: String?
    /// The name that command lines and including runbooks may still use.
    package var formerName: String?
    /// The input that names hosts to leave out, as `--without` does, once this one is true or not empty; it may be this one.
    package var leavesOut: String?
    /// For a version that may be several minor versions ahead: the input that gets the versions after the first.
    package var laterHops: String?
    /// Whether the run is meant to remove the host that this input names, so that its health is not compared.
    package var removesHost = false
    /// What a value must be beyond its type.
    package var form: InputForm?
    /// Its flag without the dashes, where that does not follow from the name.
    package var declaredFlag: String?

    package init(
        name: String,
        type: ParameterType,
        isRequired: Bool = false,
        defaultValue: String? = nil,
        summary: String? = nil
    ) {
        self.name = name
        self.type = type
        self.isRequired = isRequired
        self.defaultValue = defaultValue
        self.summary = summary
    }

    /// The word for what it accepts.
    package var typeWord: String { form.flatMap { $0.type == .strings ? nil : $0.word } ?? type.word }

    /// Why a value is not of its type; nil when it is.
    func flaw(of value: String) -> String? {
        guard laterHops != nil else { return type.accepts(value) ? nil : "'\(value)' is not \(type.expectation)" }
        return WantedVersion(value) == nil ? "'\(value)' is not \(type.expectation), or a minor such as 1.34" : nil
    }

    /// Why a value is not of its type and form, as far as that is known without a cluster; nil when it is.
    package func problem(with value: String) -> String? {
        isNotGiven(value) ? nil : flaw(of: value) ?? form?.flaw(of: value)
    }

    /// Whether a value stands for none: the empty text, where that is the default.
    func isNotGiven(_ value: String) -> Bool { value.isEmpty && defaultValue == "" }
}

/// Steps on the hosts of one selector.
package struct RunbookStage: Sendable, Hashable {
    /// How many hosts work at the same time.
    package enum Pace: Sendable, Hashable {
        /// Batches of these sizes, the last one repeated; each is a count or a percentage of the stage's hosts.
        case serial([HostShare])
        /// All hosts, at most this many at once (nil: the limit of `--parallel`).
        case parallel(cap: Int?)
    }

    package enum FailurePolicy: String, Sendable, Hashable, Codable, CaseIterable {
        /// Start nothing new; the run ends with the status `held`.
        case hold
        /// Other hosts and later stages go on; the run ends as partial.
        case `continue`
    }

    package private(set) var name: String
    package let selector: String
    package let pace: Pace
    package private(set) var onFailure: FailurePolicy
    /// How many hosts may fail while the others go on; nil for what `onFailure` says.
    package private(set) var maxFailures: HostShare?
    /// Conditions that must hold when the stage is about to begin; a closed one refuses the run.
    package let require: [StepCall]
    /// Conditions waited for after each batch.
    package let gates: [StepCall]
    package let steps: [StepCall]
    /// Another runbook whose stages replace this stage.
    package let include: String?
    /// Whether the stage only prepares for the other stages, and is skipped if none of them has anything to do.
    package private(set) var isPreparation: Bool
    /// Whether the stage works on something that earlier stages create, so that its steps are only decided at their turn.
    package var isDeferred = false
    /// Whether the stage does not depend on the one before it, and may run at the same time.
    package var runsWithPrevious = false
    /// Whether the cluster's health is compared before and after each batch.
    package var comparesHealth = false
    /// Names of inputs; the stage is left out of a plan in which one of them is empty or false.
    package var conditions: [String] = []
    /// A label of hosts: batches count for each of its values, as well as for the whole stage.
    package var groupLabel: String?
    /// In a stage of an included runbook: the former names of that runbook's inputs, by their present names.
    var formerNames: [String: String] = [:]
    /// The defaults of that runbook's inputs, so that a runbook that includes it keeps working when it gets a new input.
    var inputDefaults: [String: String] = [:]
    package let location: SourceLocation

    package init(
        name: String,
        selector: String,
        pace: Pace = .parallel(cap: nil),
        onFailure: FailurePolicy = .hold,
        maxFailures: HostShare? = nil,
        require: [StepCall] = [],
        gates: [StepCall] = [],
        steps: [StepCall],
        include: String? = nil,
        isPreparation: Bool = false,
        location: SourceLocation
    ) {
        self.isPreparation = isPreparation
        self.name = name
        self.selector = selector
        self.pace = pace
        self.onFailure = onFailure
        self.maxFailures = maxFailures
        self.require = require
        self.gates = gates
        self.steps = steps
        self.include = include
        self.location = location
    }
}

extension RunbookStage {
    /// The stage as part of the including stage `outer`, whose name, conditions and tolerance of failures it inherits.
    func standing(for outer: RunbookStage, from runbook: Runbook) -> RunbookStage {
        var stage = self
        for input in runbook.inputs where stage.formerNames[input.name] == nil {
            stage.formerNames[input.name] = input.formerName
        }
        // A backup input never gets its default here, because no plan would pin it to an id.
        for input in runbook.inputs where input.form != .backupId {
            guard let value = input.defaultValue else { continue }
            stage.inputDefaults[input.name] = input.type.canonical(value)
        }
        stage.name = "\(outer.name): \(name)"
        stage.isPreparation = isPreparation || outer.isPreparation
        stage.isDeferred = isDeferred || outer.isDeferred
        stage.conditions += outer.conditions
        if outer.onFailure == .continue { (stage.onFailure, stage.maxFailures) = (.continue, nil) }
        return stage
    }
}

/// A part of a stage's hosts: a count, or a percentage that is rounded down.
package enum HostShare: Sendable, Hashable {
    case count(Int)
    case percent(Int)

    package func hosts(of total: Int) -> Int {
        switch self {
        case .count(let count): count
        case .percent(let percent): total * percent / 100
        }
    }
}

/// `{ uses: kind, with: {…} }` of a runbook: a step or a gate by its permanent name.
///
/// Texts in `parameters` may still hold `${inputs.x}` and `${host.x}`; the planner substitutes them.
package struct StepCall: Sendable, Hashable {
    package let kind: String
    package let parameters: [String: JSONValue]
    /// A selector: a step is only for those hosts of its stage, and a gate only for a stage that has some; nil for all.
    package let onlyOn: String?
    package let location: SourceLocation

    package init(kind: String, parameters: [String: JSONValue] = [:], onlyOn: String? = nil, location: SourceLocation) {
        self.kind = kind
        self.onlyOn = onlyOn
        self.parameters = parameters
        self.location = location
    }
}
