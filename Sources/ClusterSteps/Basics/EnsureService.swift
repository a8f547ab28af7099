import ClusterModel
import RunEngine

/// `service.ensure`: starts, stops, enables or disables a systemd unit.
struct EnsureService: Step {
    enum Activity: String, ParameterValue, CaseIterable { case running, stopped }

    static let kind = "service.ensure"
    static let summary = "Start, stop, enable or disable a systemd unit"
    static let stepClass = StepClass.guarded
    static let reversal = Reversal.undoable
    static let suffixes = [".service", ".socket", ".timer", ".mount", ".path", ".target", ".slice"]

    @Parameter("the unit; without a suffix a service") var name: String
    @Parameter("the wanted state; unchanged by default") var state: Activity?
    @Parameter("whether the unit starts at boot; unchanged by default") var enabled: Bool?
    @Parameter("true: restart the unit once in this run, if it is running") var restart: Bool?
    @Parameter("true if it interrupts what the host serves", formerly: "takesHostAway") var disruptive = false

    struct Output: Codable, Sendable {
        let wasRunning: Bool
        let wasEnabled: Bool
    }

    var traits: StepTraits { StepTraits(Self.stepClass, Self.reversal, isDisruptive: disruptive) }
    var subjects: [StepSubject] { [Self.subject(name)] }

    static func subject(_ unit: String) -> StepSubject {
        .thing("unit " + (suffixes.contains { unit.hasSuffix($0) } ? unit : unit + ".service"))
    }

    static func completed(
        _ parameters: [String: JSONValue],
        at location: SourceLocation,
        _ views: StepServices
    ) throws -> [String: JSONValue] {
        let name = parameters["name"]?.stringValue ?? ""
        let isName = name.utf8.allSatisfy {
            (0x30...0x3A).contains($0) || (0x41...0x5A).contains($0) || (0x61...0x7A).contains($0)
                || "@-_.\\".utf8.contains($0)
        }
        guard isName, !name.isEmpty, !name.hasPrefix("-") else {
            throw refusal(location, kind, "'\(name)' is not a valid name of a unit")
        }
        guard parameters["restart"] != .bool(true) || parameters["state"] != .string("stopped") else {
            throw refusal(location, kind, "a unit cannot be both stopped and restarted")
        }
        guard ["state", "enabled", "restart"].contains(where: { parameters[$0] != nil }) else {
            throw refusal(location, kind, "set at least one of state, enabled and restart")
        }
        return parameters
    }

    func facts(on target: StepTarget) -> [FactRequest] {
        target.host == nil ? [] : [FactRequest(ServiceState(name), on: target.name)]
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        guard target.host != nil else { return .blocked(OperatorMessage(.invalidInput, "this step needs a host")) }
        let found = try await facts.read(ServiceState(name), on: target.name)
        guard found.load != "not-found" else {
            if state != .running, enabled != true, restart != true { return .noop("there is no unit \(name)") }
            return .blocked(OperatorMessage(.refused, "there is no unit \(name)", state: "Nothing was changed"))
        }
        if let obstacle = obstacle(found) { return .blocked(obstacle) }
        let words = commands(found)
        if words.all.isEmpty { return .noop("\(name) is \(Self.displayName(found))") }
        let what = words.all.joined(separator: " and ")
        return .change([
            PlannedChange(
                "\(what) \(name), which is \(Self.displayName(found))",
                commands: words.all.map { "systemctl \($0) \(name)" }
            )
        ])
    }

    private static func displayName(_ found: ServiceState.Value) -> String {
        "\(found.isRunning ? "running" : found.active)\(found.file.isEmpty ? "" : " and \(found.file)")"
    }

    private func obstacle(_ found: ServiceState.Value) -> OperatorMessage? {
        let isWanted = state == .running || enabled == true || restart == true
        if found.load == "masked" || found.file.hasPrefix("masked"), isWanted {
            return OperatorMessage(
                .refused,
                "\(name) is masked",
                state: "Nothing was changed",
                next: "if the unit is allowed to run: systemctl unmask \(name)"
            )
        }
        if found.load == "error" || found.load == "bad-setting" {
            return OperatorMessage(.refused, "the unit file is not valid", next: "systemd-analyze verify \(name)")
        }
        if enabled == true, ["static", "generated", "transient", "indirect"].contains(found.file) {
            return OperatorMessage(
                .refused,
                "\(name) is \(found.file), so it cannot be enabled",
                state: "Nothing was changed",
                next: "remove 'enabled' from the step"
            )
        }
        return nil
    }

    /// The systemctl verbs: first for the state at boot, then for the current state.
    private func commands(_ found: ServiceState.Value) -> (boot: String, now: String, all: [String]) {
        let boot = enabled == nil || enabled == found.isEnabled ? "" : enabled == true ? "enable" : "disable"
        var now = ""
        if state == .running, !found.isRunning { now = "start" }
        if state == .stopped, found.isRunning { now = "stop" }
        if restart == true, found.isRunning { now = "restart" }
        return (boot, now, [boot, now].filter { !$0.isEmpty })
    }

    func perform(_ context: StepContext) async throws -> Output {
        let wish = [
            enabled.map { $0 ? "enable" : "disable" } ?? "", state?.rawValue ?? "", restart == true ? "restart" : "",
        ]
        let before = try await apply(wish, "main", context).split(separator: " ")
        return Output(wasRunning: before.first == "running", wasEnabled: before.last == "enabled")
    }

    private func apply(_ wish: [String], _ part: String, _ context: StepContext) async throws -> String {
        let command = RemoteCommand(Script.ensureService, [name] + wish)
        let outcome = try await context.guarded(command, part: part, deadline: .seconds(300))
        return String(outcome.text.split(separator: "\n").first ?? "")
    }

    func probe(_ context: StepContext) async throws -> Probe<Output> {
        let found = try await context.freshFacts().read(ServiceState(name), on: context.target.name)
        let isThere =
            (state == nil || (state == .running) == found.isRunning) && (enabled == nil || enabled == found.isEnabled)
        guard isThere else { return .notDone(detail: "\(name) is \(Self.displayName(found))") }
        if restart == true { return .cannotTell(detail: "\(name) runs; a restart cannot be confirmed") }
        // The earlier state is unknown, so nothing is rolled back.
        let output = Output(wasRunning: found.isRunning, wasEnabled: found.isEnabled)
        return .done(output: output, detail: "\(name) is \(Self.displayName(found))")
    }

    func undo(_ output: Output, _ context: StepContext) async throws {
        let boot = enabled == nil || enabled == output.wasEnabled ? "" : output.wasEnabled ? "enable" : "disable"
        let now = state == nil ? "" : output.wasRunning ? "running" : "stopped"
        guard !boot.isEmpty || !now.isEmpty else { return }
        _ = try await apply([boot, now, ""], "undo", context)
    }
}
