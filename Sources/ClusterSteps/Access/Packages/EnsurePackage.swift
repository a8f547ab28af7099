import ClusterModel
import RunEngine

/// `package.ensure`: installs, removes or holds a package with apt, dnf or zypper.
///
/// Without `version`, any installed version is accepted, and nothing is upgraded. A held package is held again afterwards, even if the
/// change fails.
struct EnsurePackage: Step {
    enum Presence: String, ParameterValue, CaseIterable { case present, absent }

    static let kind = "package.ensure"
    static let summary = "Install, remove or hold a package"
    static let stepClass = StepClass.guarded
    static let reversal = Reversal.undoable

    @Parameter("the package") var name: String
    @Parameter("the version as the package manager writes it, or its beginning up to a '-'") var version: String?
    @Parameter("whether the package must be present or absent") var state = Presence.present
    @Parameter("whether the package is held back from upgrades; unchanged by default") var hold: Bool?
    @Parameter("true if it interrupts what the host serves", formerly: "takesHostAway") var disruptive = false

    struct Output: Codable, Sendable {
        /// Empty when it was not installed.
        let versionBefore: String
        let wasHeld: Bool
    }

    var traits: StepTraits { StepTraits(Self.stepClass, Self.reversal, isDisruptive: disruptive) }
    /// A package also changes its files, its units and its dependencies.
    var subjects: [StepSubject] { [.thing("package \(name)"), .anything] }

    static func completed(
        _ parameters: [String: JSONValue],
        at location: SourceLocation,
        _ views: StepServices
    ) throws -> [String: JSONValue] {
        for key in ["name", "version"] {
            guard let text = parameters[key]?.stringValue else { continue }
            let isPlain = text.utf8.allSatisfy {
                (0x30...0x3A).contains($0) || (0x41...0x5A).contains($0) || (0x61...0x7A).contains($0)
                    || "+-_.~^".utf8.contains($0)
            }
            guard isPlain, !text.isEmpty, !text.hasPrefix("-"), !text.hasPrefix("+") else {
                throw refusal(location, kind, "'\(text)' is not a valid \(key) of a package")
            }
        }
        guard parameters["state"] != .string("absent") || (parameters["version"] == nil && parameters["hold"] == nil)
        else { throw refusal(location, kind, "state absent allows neither version nor hold") }
        return parameters
    }

    func facts(on target: StepTarget) -> [FactRequest] {
        target.host == nil ? [] : [FactRequest(InstalledPackage(name), on: target.name)]
    }

    private func isThere(_ found: InstalledPackage.Value) -> Bool {
        guard state != .absent else { return found.version == nil }
        guard let installed = found.version, hold == nil || hold == found.isHeld else { return false }
        return version.map { installed == $0 || installed.hasPrefix($0 + "-") } ?? true
    }

    private func displayName(_ found: InstalledPackage.Value) -> String {
        guard let version = found.version else { return "\(name) is not installed" }
        return "\(name) is \(version)\(found.isHeld ? ", held" : "")"
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        guard target.host != nil else { return .blocked(OperatorMessage(.invalidInput, "this step needs a host")) }
        let found = try await facts.read(InstalledPackage(name), on: target.name)
        if isThere(found) { return .noop(displayName(found)) }
        var commands: [String] = []
        if state == .absent {
            commands.append("\(found.manager) remove \(name)")
        } else if !isThere(InstalledPackage.Value(manager: "", version: found.version, isHeld: hold ?? false)) {
            commands.append("\(found.manager) install \(name)\(version.map { "=" + $0 } ?? "")")
        }
        let isChanged = !commands.isEmpty
        if let hold, hold != found.isHeld { commands.append("\(hold ? "hold" : "take the hold off") \(name)") }
        let also = isChanged && found.isHeld && hold == nil ? "; its hold is taken off meanwhile" : ""
        return .change([
            PlannedChange("\(displayName(found)): \(commands.joined(separator: ", "))\(also)", commands: commands)
        ])
    }

    func perform(_ context: StepContext) async throws -> Output {
        let wish = [name, version ?? "", state.rawValue, hold.map { $0 ? "hold" : "free" } ?? ""]
        let printed = try await apply(wish, "main", context)
        let words = printed.split(separator: "\n").first { $0.hasPrefix("was ") }?.split(separator: " ") ?? []
        return Output(
            versionBefore: words.count > 2 ? String(words[2]) : "",
            wasHeld: words.dropFirst().first == "held"
        )
    }

    private func apply(_ wish: [String], _ part: String, _ context: StepContext) async throws -> String {
        let command = RemoteCommand(Script.ensurePackage, wish)
        let outcome = try await context.guarded(command, part: part, deadline: .seconds(1200))
        return outcome.text
    }

    func probe(_ context: StepContext) async throws -> Probe<Output> {
        let found = try await context.freshFacts().read(InstalledPackage(name), on: context.target.name)
        guard isThere(found) else { return .notDone(detail: displayName(found)) }
        // The earlier state is unknown, so nothing is rolled back.
        let output = Output(versionBefore: found.version ?? "", wasHeld: found.isHeld)
        return .done(output: output, detail: displayName(found))
    }

    func undo(_ output: Output, _ context: StepContext) async throws {
        let found = try await context.freshFacts().read(InstalledPackage(name), on: context.target.name)
        guard found.version ?? "" != output.versionBefore || found.isHeld != output.wasHeld else { return }
        let isThere = !output.versionBefore.isEmpty
        _ = try await apply(
            [
                name, output.versionBefore, isThere ? "present" : "absent",
                isThere ? output.wasHeld ? "hold" : "free" : "",
            ],
            "undo",
            context
        )
    }
}
