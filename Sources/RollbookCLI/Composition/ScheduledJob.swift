import ClusterModel
import ClusterSteps
import FoundationEssentials
import Manifests
import RunEngine

/// The command line of a run that a timer starts: in another folder, without this environment, and without a terminal.
///
/// Mistakes are refused now, while the operator is there to read the error. Anything that is only missing on this machine gives a warning,
/// since the job may be meant for another machine.
struct ScheduledJob {
    /// The paths from the options; nil for the default that a command typed here would use.
    struct Places {
        var program: String?
        var inventory: String?
        var state: String?
    }

    /// The job's name: `RUNBOOK`, `RUNBOOK-CLUSTER` or `health-CLUSTER`.
    let runbook: String
    let words: [String]
    /// The disk or share of the backups, which the job requires.
    private(set) var mount: String?
    private(set) var catchesUp = false
    private(set) var notificationPaths: [String] = []
    /// The command that fails if the newest backup is overdue; nil unless the job is there to make backups.
    private(set) var backupStatus: [String]?
    let warnings: [String]

    init(
        runbook name: String,
        every interval: Duration = .days(1),
        inputs: GivenInputs,
        answers: [String: Bool],
        places: Places,
        _ surroundings: Surroundings
    ) throws {
        let source = RunbookSource(surroundings, registry: .shipped)
        let entry = try source.find(name)
        let whole = try WholeRunbook(entry.runbook) { try Self.included($0, from: source) }
        let here = try JobConditions(places, surroundings)
        if let cluster = here.cluster {
            try whole.check(
                inputs: inputs.values,
                flags: inputs.flags,
                in: cluster,
                files: RunbookFolder(surroundings: surroundings)
            )
        }
        try Self.requireAnswers(answers, to: whole)

        let file = entry.path.flatMap { entry.isFoundFromAnywhere ? nil : surroundings.absolute($0) }
        var words =
            [here.program, "run", file ?? name, "--yes", "--quiet", "--inventory", here.inventory] + here.stateOption
        let mount = here.mount
        if let mount { words += ["--require-mount", mount] }
        // Every release understands --set, and the job may be meant for another machine.
        for (name, value) in Self.withDefaultPaths(inputs.values, of: whole).sorted(by: { $0.key < $1.key }) {
            let form = whole.inputs.first { $0.name == name || $0.formerName == name }?.form
            let isPath = (form == .file || form == .folder) && !value.isEmpty
            words += ["--set", "\(name)=\(isPath ? surroundings.absolute(value) : value)"]
        }
        for (name, isYes) in answers.sorted(by: { $0.key < $1.key }) {
            words += ["--answer", "\(name)=\(isYes ? "yes" : "no")"]
        }
        let names = JobName(job: here, surroundings: surroundings)
        let makesBackups = entry.runbook.report == .backup && whole.kinds.contains(PublishBackup.kind)
        let ofBackups = makesBackups ? here.warnings(aboutBackupsEvery: interval) : []
        try self.init(
            names.of(entry.runbook.name),
            words,
            warnings: here.warnings + names.warnings(of: entry.runbook.name) + ofBackups
        )
        self.mount = mount
        catchesUp = whole.mayStartAtAnyHour(as: entry.runbook.report)
        notificationPaths = here.notificationPaths
        if makesBackups {
            backupStatus = [here.program, "backups", "status", "--inventory", here.inventory] + here.stateOption
        }
    }

    /// The job that writes a cluster's health into a file for node_exporter; without `metrics`, into Debian's folder for that.
    init(metrics: String?, places: Places, _ surroundings: Surroundings) throws {
        let here = try JobConditions(places, surroundings)
        let id = here.clusterName
        let file = surroundings.absolute(metrics ?? "/var/lib/prometheus/node-exporter/rollbook-health-\(id).prom")
        let folder = URL(filePath: file).deletingLastPathComponent().path
        let remedy = "name a file in the folder of node_exporter's --collector.textfile.directory with --output"
        guard file.hasSuffix(".prom") else {
            throw OperatorMessage(
                .usage,
                at: file,
                "node_exporter reads only files that end with '.prom'",
                next: remedy
            )
        }
        var warnings = here.warnings
        if !FileManager.default.fileExists(atPath: folder + "/.") {
            warnings.append("\(folder) does not exist here, and the job fails without it. Next: \(remedy)")
        }
        var words = [here.program, "health", "--quiet", "--format", "prometheus"]
        words += ["--output", file, "--inventory", here.inventory] + here.stateOption
        try self.init("health-\(id)", words, warnings: warnings)
    }

    private init(_ name: String, _ words: [String], warnings: [String]) throws(OperatorMessage) {
        if let word = words.first(where: { $0.escapedOnOneLine != $0 }) {
            throw OperatorMessage(.usage, at: word, "a schedule cannot contain line breaks or invisible characters")
        }
        runbook = name
        self.words = words
        self.warnings = warnings
    }

    /// A default that names a file would be looked for in the job's folder, so it is written out.
    private static func withDefaultPaths(_ given: [String: String], of runbook: WholeRunbook) -> [String: String] {
        var values = given
        for input in runbook.inputs where input.form == .file || input.form == .folder {
            let isGiven = given[input.name] != nil || input.formerName.flatMap { given[$0] } != nil
            if !isGiven, let path = input.defaultValue, !path.isEmpty { values[input.name] = path }
        }
        return values
    }

    private static func included(_ name: String, from source: RunbookSource) throws -> Runbook {
        let entry = try source.find(name)
        guard entry.isFoundFromAnywhere else {
            throw OperatorMessage(
                .usage,
                at: entry.path,
                "a scheduled run would not find this included runbook",
                next: "copy it to \(RunbookSource.systemFolder)"
            )
        }
        return entry.runbook
    }

    private static func requireAnswers(_ answers: [String: Bool], to runbook: WholeRunbook) throws(OperatorMessage) {
        let questions = runbook.stages.flatMap(\.steps).filter { $0.kind == Confirm.kind }
        let names = questions.compactMap { $0.parameters["name"]?.stringValue }
        if let unknown = answers.keys.sorted().first(where: { !names.contains($0) }) {
            throw OperatorMessage(.usage, at: "--answer \(unknown)", "the runbook has no such question")
        }
        guard let open = names.first(where: { answers[$0] != true }) else { return }
        throw OperatorMessage(
            .usage,
            at: open,
            "the runbook asks this question, and a scheduled run has no terminal",
            next: "add --answer \(open)=yes"
        )
    }
}
