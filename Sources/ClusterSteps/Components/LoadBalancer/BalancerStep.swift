import ClusterModel
import RunEngine

/// A step that changes the configuration of one program on a load balancer.
///
/// The host checks the new files with the program, reloads it, watches it, and rolls back, all in one operation. So a crash of the
/// admin machine cannot leave the files and the running process different.
protocol BalancerStep: RepeatableStep {
    /// Whether an earlier step of its run may change the same files, so that the plan cannot rely on them.
    static var followsChangeOfProxy: Bool { get }
    func program(in state: LoadBalancerState.Value) -> LoadBalancerState.Program
    func edit(_ files: BalancerFiles, _ facts: any FactReader, on target: StepTarget) async throws -> BalancerEdit
    /// Verifies that the change has its intended effect, beyond doing no harm.
    func prove(_ context: StepContext) async throws
}

/// The files of a load balancer as they should be.
struct BalancerEdit {
    let files: BalancerFiles
    /// What the difference means, for the plan.
    let meaning: [String]
    /// The decision if the files stay as they are.
    let otherwise: Decision

    /// Refuses an edit of another cluster's block.
    init(_ files: BalancerFiles, saying meaning: [String] = [], otherwise: Decision) throws {
        try files.requireOthersUntouched()
        self.files = files
        self.meaning = meaning
        self.otherwise = otherwise
    }
}

extension BalancerStep {
    static var stepClass: StepClass { .guarded }
    static var reversal: Reversal { .undoable }
    static var followsChangeOfProxy: Bool { false }

    func facts(on target: StepTarget) -> [FactRequest] {
        [
            FactRequest(LoadBalancerState(target.cluster.paths), on: target.name),
            FactRequest(HostAddresses(target.cluster.paths), on: target.name),
        ]
    }

    func reasonToBeLast(_ facts: any FactReader, on target: StepTarget) async -> String? {
        await facts.reasonOfVIP(on: target.name)
    }

    func files(of host: HostName, _ facts: any FactReader, isReliedOn: Bool = true) async throws -> BalancerFiles {
        let command = RemoteCommand(Script.balancerFiles, try await programAndFiles(on: host, facts))
        let texts = try await facts.read(
            FileTexts(command: command, isReliedOn: isReliedOn, takesAnyBytes: true),
            on: host
        )
        let state = try await facts.balancer(on: host)
        return BalancerFiles(texts, layout: state.layout(of: program(in: state)))
    }

    private func programAndFiles(on host: HostName, _ facts: any FactReader) async throws -> [String] {
        let state = try await facts.balancer(on: host)
        return switch program(in: state) {
        case .haproxy:
            ["haproxy"]
                + (state.haproxyOptions.isEmpty
                    ? [facts.cluster.paths.haproxy] : state.haproxyOptions.words.filter { $0 != "-f" })
        case .nginx: ["nginx", facts.cluster.paths.nginx]
        case .keepalived: ["keepalived", facts.cluster.paths.keepalived]
        }
    }

    /// Refuses to overwrite an existing file that the program does not read, because its content was never checked.
    private func wantedFiles(_ facts: any FactReader, on target: StepTarget) async throws -> BalancerEdit {
        let live = try await files(of: target.name, facts, isReliedOn: !Self.followsChangeOfProxy)
        let wanted = try await edit(live, facts, on: target)
        let created = wanted.files.created
        guard !created.isEmpty else { return wanted }
        let found = try await facts.read(FileTexts(created, isReliedOn: false), on: target.name)
        guard let path = created.first(where: { found[$0] != nil }) else { return wanted }
        throw OperatorMessage.refusal(
            "\(path) exists, and is not among the files that the program reads",
            next: "name the file that it reads under 'paths' in the inventory"
        )
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        try await decideOnFiles(facts, on: target)
    }

    func decideOnFiles(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let state = try await facts.balancer(on: target.name)
        let program = program(in: state)
        if program == .keepalived, facts.cluster.vip == nil { return .noop("the inventory has no VIP") }
        if let other = state.substitute(for: program, on: try target.requiredHost) {
            return .warning("\(other.displayName) is not managed here: configure it by hand")
        }
        guard state[program]?.isInstalled == true else {
            return .blockedUntil(
                kind: InstallBalancer.kind,
                .refusal("\(program) is not installed", next: "rollbook run load-balancers-configure")
            )
        }
        let wanted = try await wantedFiles(facts, on: target)
        guard !wanted.files.edited.isEmpty else { return wanted.otherwise }
        let reload = PlannedChange("check it with \(program), reload, and roll back if anything stops working")
        return .change(wanted.files.changes + wanted.meaning.map { PlannedChange($0) } + [reload])
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        // An operation that was already sent has its files, and may be installing them right now.
        if !context.isAttaching {
            try await context.stage(wantedFiles(context.facts, on: context.target).files.edited)
        }
        let printed = try await reload("new", context)
        try await prove(context)
        return StepNote(printed.lines.last.map { "\(context.target.name): \($0)" })
    }

    func prove(_ context: StepContext) async throws {}

    func undo(_ output: StepNote, _ context: StepContext) async throws { _ = try await reload("old", context) }

    private func reload(_ version: String, _ context: StepContext) async throws -> String {
        let cluster = context.cluster
        let host = try context.target.requiredHost
        let arguments =
            [cluster.paths.haproxy, context.changeName, version, cluster.vip ?? "", "\(cluster.apiPort)"]
            + [host.clusterAddress, cluster.vip ?? host.clusterAddress].map { $0.withPort(cluster.loadBalancerPort) }
        let program = try await programAndFiles(on: host.name, context.facts)
        let command = RemoteCommand(Script.reloadBalancer, arguments + program)
        let outcome = try await context.guardedOutcome(command, deadline: .minutes(3))
        let ending = outcome.ending(earlier: [4: .unchanged])
        guard ending == .done else {
            if ending != .unchanged, program.first == LoadBalancerState.Program.keepalived.rawValue {
                await announceVIP(context)
            }
            throw OperatorMessage(
                ending == .unchanged ? .refused : .stepFailed,
                outcome.reason,
                next: "fix the cause, and run it again"
            ).continued(by: .abandon)
        }
        return outcome.text
    }

    /// Makes the VIP's holder announce it again: clients that heard another host claim the VIP would use that host for ten more seconds.
    ///
    /// The announcement only shortens that time, so a host that cannot send it is skipped.
    private func announceVIP(_ context: StepContext) async {
        guard let vip = context.cluster.vip else { return }
        for balancer in Balancers.hosts(context.target) {
            _ = try? await context.output(
                of: RemoteCommand(Script.announceVip, [vip]),
                on: balancer,
                deadline: .seconds(15)
            )
        }
    }
}
