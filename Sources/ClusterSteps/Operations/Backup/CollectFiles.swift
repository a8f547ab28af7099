package import BackupStore
package import ClusterModel
package import RunEngine

/// `files.collect`: an archive of a host's configuration, checked on the host by the binaries that use it.
///
/// The archive is a tar stream with numeric owners, ACLs and extended attributes, hashed on its way to the admin machine. An invalid
/// configuration is archived anyway, together with the result of the check, because it is what the host has.
package struct CollectFiles: Step {
    package static let kind = "files.collect"
    package static let summary = "Archive of a host's configuration files"
    package static let stepClass = StepClass.idempotent
    /// The step only copies, and changes nothing that runs on the host.
    package var traits: StepTraits { StepTraits(Self.stepClass, changesHost: false) }

    package init() {}

    @Parameter("the type of host") package var set: CollectableFiles.Kind

    package struct Output: Codable, Sendable {
        package let archive: StoredArchive
        /// Expected files that do not exist.
        package let missing: [String]
        /// Link targets that were skipped because of their size.
        package let large: [String]?
        package let remarks: [String]
    }

    package func facts(on target: StepTarget) -> [FactRequest] {
        guard absence(on: target.host) == nil else { return [] }
        return [FactRequest(CollectableFiles(kind: set, paths: target.cluster.paths), on: target.name)]
    }

    /// Why a host gets no archive of this type; nil if it gets one.
    private func absence(on host: Host?) -> String? {
        switch set {
        case .controlPlane: host?.role == .master ? nil : "not a master"
        case .etcd: host?.role == .master ? "taken with the control plane's files" : nil
        case .loadBalancer: nil
        }
    }

    package func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        if let absence = absence(on: target.host) { return .noop(absence) }
        let found = try await facts.read(CollectableFiles(kind: set, paths: facts.cluster.paths), on: target.name)
        guard !found.paths.isEmpty else {
            return .blocked(
                OperatorMessage(.refused, "none of the files that a \(set.rawValue) host should have exist")
            )
        }
        let missing = found.missing.isEmpty ? "" : "; missing: \(found.missing.joined(separator: " "))"
        let large = found.large.isEmpty ? "" : "; skipped as too large: \(found.large.joined(separator: " "))"
        return .change([
            PlannedChange(
                "archive \(found.files) files, \(byteCount(found.bytes))\(missing)\(large)",
                diff: found.paths.map { "  \($0)" },
                commands: ["tar -cf - (read only)"]
            )
        ])
    }

    package func perform(_ context: StepContext) async throws -> Output {
        let staged = try await context.stagedBackup()
        let isBesides = set == .loadBalancer && context.target.host?.role != .loadBalancer
        let name = BackupFileName.archive(of: context.target.name, besides: isBesides ? set.rawValue : nil)
        try staged.remove(name)
        let paths = context.target.cluster.paths
        let connection = try await context.connection
        let fact = CollectableFiles(kind: set, paths: paths)
        let listed = try await connection.run(fact.command)
        let found = try fact.parse(ProbeBatch.Answer(exitCode: listed.exitCode, output: listed.output.bytes))
        context.progress("archiving \(found.files) files")
        let file = try staged.create(name)
        let sink = StagedFileSink(file: file)
        let result: CommandResult
        do {
            result = try await connection.download(
                Self.archiving(found.paths, paths),
                to: sink,
                limits: .transfer
            )
            // Exit code 1 means that a file changed while it was read. The archive is still complete, and holds what was read.
            guard result.exitCode <= 1 else {
                throw OperatorMessage(.stepFailed, "tar failed: \(result.errorOutput.lastLine)")
            }
            _ = try file.finish()
        } catch {
            try? file.discard()
            throw sink.cause(of: error)
        }
        let entries = try staged.entries(of: name)
        let checks = set == .loadBalancer ? try await self.checks(connection, paths) : []
        let workspace = try context.service(BackupWorkspace.self)
        let policy = context.target.cluster.backup
        let encryption = try await AgeEncryption.required(by: policy, tools: workspace.tools, time: context.time)
        let sealed = try await staged.seal(name, with: encryption, time: context.time)
        return Output(
            archive: StoredArchive(
                host: context.target.name,
                kind: archiveKind,
                file: sealed,
                entries: entries,
                checks: checks
            ),
            missing: found.missing,
            large: found.large.isEmpty ? nil : found.large,
            remarks: remarks(result, checks)
        )
    }

    private var archiveKind: StoredArchive.Kind {
        switch set {
        case .controlPlane: .master
        case .etcd: .etcd
        case .loadBalancer: .loadBalancer
        }
    }

    private func remarks(_ result: CommandResult, _ checks: [SourceCheck]) -> [String] {
        let changed =
            result.exitCode == 1 ? ["a file changed while it was archived: \(result.errorOutput.lastLine)"] : []
        return changed
            + checks.filter { $0.verdict == .failed }.map { "\($0.command) finds the configuration invalid" }
    }

    /// The command that writes an archive of `files` to its output.
    package static func archiving(_ files: [String], _ paths: ClusterPaths) -> RemoteCommand {
        RemoteCommand(Script.collectFilesArchive, [paths.kubernetes] + files)
    }

    private func checks(_ connection: any HostConnection, _ paths: ClusterPaths) async throws -> [SourceCheck] {
        let answer = try await connection.run(
            RemoteCommand(Script.collectFilesCheck, [paths.haproxy, paths.keepalived, paths.nginx])
        )
        var checks: [SourceCheck] = []
        for section in answer.output.text.split(separator: "\u{1}", omittingEmptySubsequences: false).dropFirst() {
            let lines = section.split(separator: "\n", maxSplits: 1, omittingEmptySubsequences: false)
            let words = lines[0].split(separator: " ", maxSplits: 2).map(String.init)
            guard words.count == 3, let code = Int(words[1]) else { continue }
            let text = lines.count > 1 ? String(lines[1].prefix(4000)) : ""
            checks.append(
                SourceCheck(program: words[0], command: words[2], verdict: code == 0 ? .ok : .failed, output: text)
            )
        }
        return checks
    }

    package func probe(_ context: StepContext) async throws -> Probe<Output> {
        .notDone(detail: "an archive is simply made again")
    }
}
