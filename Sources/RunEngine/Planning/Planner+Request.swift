package import ClusterModel

extension Planner {
    /// Everything a plan is made of besides cluster and facts; given by the caller so that equal inputs give equal bytes.
    package struct Request: Sendable {
        package let runbook: Runbook
        package let inputs: [String: String]
        /// The flags by which inputs were given, by the inputs' names: an error names what the operator typed.
        package var flags: [String: String] = [:]
        package let bindings: PlanBindings
        package let program: String
        package let moment: UTCMoment
        /// Limits the hosts that the stages select; steps on the admin machine are kept.
        package let limit: HostSelector?
        /// Hosts that are excluded from every stage, and that no gate waits for.
        package let without: [HostName]
        /// Kinds whose steps are left out.
        package let skipped: Set<String>
        /// Where the files are that inputs name; nil leaves them to the steps that read them.
        package let files: (any InputFiles)?
        /// Finds the id of the backup that an alias stands for, without asking the excluded hosts; nil if there is none.
        package let findBackup: @Sendable (BackupAlias, _ without: [HostName]) async throws -> String?

        package init(
            runbook: Runbook,
            inputs: [String: String],
            bindings: PlanBindings,
            program: String,
            moment: UTCMoment,
            limit: HostSelector? = nil,
            without: [HostName] = [],
            skipped: Set<String> = [],
            files: (any InputFiles)? = nil,
            findBackup: @escaping @Sendable (BackupAlias, [HostName]) async throws -> String? = { _, _ in nil }
        ) {
            self.findBackup = findBackup
            self.skipped = skipped
            self.without = without
            self.limit = limit
            self.runbook = runbook
            self.inputs = inputs
            self.bindings = bindings
            self.program = program
            self.moment = moment
            self.files = files
        }
    }
}
