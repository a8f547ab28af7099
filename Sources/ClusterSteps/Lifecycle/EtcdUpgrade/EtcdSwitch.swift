import ClusterModel
import RunEngine

/// Switches one member to another version of etcd, and keeps its data.
struct EtcdSwitch {
    private enum Work {
        case image(String, manifest: String, diff: [String])
        case programs(from: String, to: String)
    }

    /// The version that was serving; nil if none was, as after an interrupted attempt.
    private let old: ProgramVersion?
    private let new: ProgramVersion
    private let work: Work

    /// Nil if the member serves with that version already, and its flags suit `release`.
    init?(
        _ installed: InstalledEtcd,
        to tag: EtcdTag,
        flagsFor release: EtcdRelease,
        renames: Bool,
        programs: String = ""
    ) throws {
        (old, new) = (installed.isServing ? installed.version : nil, tag.version)
        let isThere = old == new
        switch installed.source {
        case .staticPod(let manifest, let settings):
            let flags = try EtcdFlags.change(
                of: settings.flags.compactMapValues(\.last),
                for: release,
                renames: renames
            )
            if isThere, flags.removedFlags.isEmpty { return nil }
            let name = settings.fields["image"] ?? ""
            let image = "\(name):\(tag.spelt(like: settings.imageTag))"
            let wanted = try Self.manifest(try flags.applied(toManifest: manifest), with: image, inPlaceOf: name)
            let diff = flags.removedFlags.map { "- --\($0)" } + flags.flags.sorted(by: <).map { "+ --\($0)=\($1)" }
            work = .image(image, manifest: wanted, diff: diff)
        case .unit(let program):
            if isThere { return nil }
            try Self.requireReplaceable(program, by: new, in: programs)
            try Self.requireFlags(of: program, toSuit: release)
            work = .programs(from: programs, to: program.path)
        }
    }

    /// Replaces the image in a manifest, and drops any digest together with the old tag.
    static func manifest(_ text: String, with image: String, inPlaceOf name: String) throws -> String {
        let edited = text.replacing(/(image: *["']?)([^\s"']+)/) { found in
            found.1 + (found.2.hasPrefix(name + ":") ? image[...] : found.2)
        }
        guard image.hasSuffix(":" + (try ComponentSettings(manifest: edited, program: "etcd").imageTag)) else {
            throw OperatorMessage.refusal(
                "the image in the manifest of etcd is written in a way that cannot be edited",
                next: "write it as image: NAME:TAG, on one line"
            )
        }
        return edited
    }

    private static func requireReplaceable(
        _ program: EtcdUnitProgram.Value,
        by version: ProgramVersion,
        in folder: String
    ) throws {
        guard program.package.isEmpty else {
            throw OperatorMessage.refusal(
                "\(program.path) or a tool beside it belongs to the package \(program.package), whose next update would undo the upgrade",
                next: "upgrade that package, one host at a time: rollbook run host-maintenance"
            )
        }
        guard folder.hasPrefix("/") else {
            throw OperatorMessage.refusal(
                "its etcd is the binary \(program.path), and no new binary was given",
                next: "unpack etcd \(version) on every etcd host, and add --binaries /THAT/FOLDER"
            )
        }
        for name in ["etcd", "etcdctl", "etcdutl"] where program.offered[name] != version.description {
            throw OperatorMessage.refusal(
                "\(folder)/\(name) "
                    + (program.offered[name].map { "is \($0), not \(version)" } ?? "is missing, or does not run"),
                next: "unpack etcd \(version) for this host's architecture into \(folder)"
            )
        }
    }

    /// Only checks a unit's settings and does not edit them, because they may be in any of several files.
    ///
    /// etcd only warns about an unknown variable or key, so a setting could be lost silently.
    private static func requireFlags(of program: EtcdUnitProgram.Value, toSuit release: EtcdRelease) throws {
        let renames = EtcdFlags.areRenamed(for: release, beside: nil)
        let change = try EtcdFlags.change(of: program.flags, for: release, renames: renames)
        let harmful = change.removedFlags.filter {
            program.arguments.contains($0) || $0.hasPrefix("experimental-") || $0 == "v2-deprecation"
        }
        guard !harmful.isEmpty else { return }
        let successors = change.flags.sorted(by: <).map { "\($0)=\($1)" }
        throw OperatorMessage.refusal(
            "etcd \(release) does not know its settings \(harmful.listed)",
            next: "remove them from its unit or configuration"
                + (successors.isEmpty ? "" : ", and set \(successors.listed)")
        )
    }

    func decision(on host: HostName, _ facts: any FactReader, remark: String = "") async throws -> Decision {
        let exception = old?.minor == new.minor ? "" : ", unless it is the last member to get \(new.release)"
        let rollback = "roll back if it does not come up\(exception)"
        switch work {
        case .image(let image, _, let diff):
            let change = PlannedChange(
                "pull \(image), and restart etcd with it\(remark); \(rollback)",
                diff: diff,
                commands: StaticPodRestart.commands(for: ["etcd"])
            )
            return .change(try await facts.require(images: [image], on: host) + [change])
        case .programs(let folder, let path):
            let replacing = "restart etcd with \(new) from \(folder) instead of \(path)"
            return .change([
                PlannedChange(
                    "\(replacing), and of the etcdctl and etcdutl beside it\(remark); \(rollback)",
                    commands: [StaticPodRestart.drainOfEtcd]
                )
            ])
        }
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        if case .image(let image, let manifest, _) = work {
            context.progress("pulling \(image)")
            try await context.guarded(RemoteCommand(Script.pullImage, [image]), part: "pull", deadline: .minutes(15))
            try await context.stage([ControlPlaneSettings.Component.etcd.manifest(in: context.cluster.paths): manifest])
        }
        do {
            try await restart(with: "new", context)
            _ = try await StartEtcd.waitForLeader(context) { status in
                ProgramVersion(status.version) == new ? nil : "it runs \(status.version), not \(new)"
            }
        } catch let failure as OperatorMessage where [.stepFailed, .deadline].contains(failure.code) {
            throw try await rollBack(after: failure, context)
        }
        return StepNote()
    }

    private func restart(with side: String, _ context: StepContext) async throws {
        var arguments = [context.cluster.paths.kubernetes, context.changeName, side]
        if case .programs(let folder, _) = work { arguments.append(folder) }
        let outcome = try await context.guardedOutcome(
            RemoteCommand(Script.switchEtcd, arguments),
            part: side,
            deadline: .minutes(6)
        )
        let ending = outcome.ending(earlier: [3: .unchanged])
        guard ending != .done else { return }
        throw OperatorMessage(
            ending == .unchanged ? .storage : .stepFailed,
            outcome.reason,
            state: ending == .unchanged ? "This stopped nothing" : nil
        )
    }

    /// Rolls the member back if that is safe, and returns the error that the step fails with.
    private func rollBack(after failure: OperatorMessage, _ context: StepContext) async throws -> OperatorMessage {
        let host = context.target.name
        let statuses = await EtcdHealth.now(context).statuses
        let own = statuses.first { $0.host == host }?.status ?? EtcdStatus.Value()
        let others = statuses.filter { $0.host != host }.compactMap { ProgramVersion($0.status.version) }
        guard own.couldNotLook != true, Self.mayRollBack(from: new, to: old, others: others) else {
            return OperatorMessage(
                .stepFailed,
                failure.event,
                state:
                    "It stays on \(new): it cannot be queried, or its data may have been converted. Members after it were not touched",
                next: "\(Diagnosis.log(of: "etcd", on: host)), or journalctl -u etcd"
            ).continued(by: .resume(or: .abandon(why: "To replace this member with etcd-member-replace, first")))
        }
        context.progress("rolling back")
        try await restart(with: "old", context)
        let back = try await StartEtcd.waitForLeader(context)
        // A retry starts from the files that the host has at that time.
        try await context.discardOldFiles()
        return OperatorMessage(
            .stepFailed,
            "etcd \(new) did not come up: \(failure.event)",
            state: "It runs \(back.version) again; members after it were not touched",
            next: "find the cause \(Diagnosis.log(of: "etcd", on: host)), or journalctl -u etcd"
        ).continued(by: .abandon)
    }

    /// Once all members run the new minor version, etcd raises the version of the cluster and its data, and no older etcd can start.
    static func mayRollBack(from new: ProgramVersion, to old: ProgramVersion?, others: [ProgramVersion]) -> Bool {
        old?.minor == new.minor || others.contains { $0.minor < new.minor }
    }
}
