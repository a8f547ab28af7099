import ClusterModel
import RunEngine

/// `preflight.packages`: the package manager is free and has nothing left unfinished, and kubelet, kubeadm and kubectl are held.
///
/// Only the holds are fixed, with apt: finishing what dpkg left runs the packages' own scripts, which restart services, and
/// a process that holds a lock is never stopped.
struct CheckPackages: FixingCheck {
    static let name = "packages"
    static let title = "Package manager"
    static let summary = "Package manager idle and consistent; Kubernetes packages held"
    @Parameter("true: fix what can be fixed safely") var fix = false

    func facts(on target: StepTarget) -> [FactRequest] { [FactRequest(PackageState(), on: target.name)] }

    /// Load balancers too.
    func concerns(_ host: Host, in cluster: Cluster) -> Bool { true }

    func assess(_ facts: any FactReader, on host: Host) async throws -> Assessment {
        let state = try await facts.read(PackageState(), on: host.name)
        guard let manager = state.manager else {
            return .fail("no supported package manager found (apt-get, dnf or zypper)", remedy: nil)
        }
        if let lock = state.locks.first {
            return .fail(
                "\(lock.file) is held by \(lock.command) (process \(lock.process))",
                remedy: "wait for its end: ps -o pid,etime,args -p \(lock.process)"
            )
        }
        guard state.isDatabaseSound else {
            return manager == .apt
                ? .fail(
                    "dpkg cannot read its database",
                    remedy: "dpkg --audit; older ones are /var/lib/dpkg/status-old, /var/backups/dpkg.status.*"
                )
                : .fail("rpm cannot read its database", remedy: "rpm --rebuilddb")
        }
        if !state.unfinished.isEmpty || state.wasInterrupted {
            let list = state.unfinished.prefix(5).map { "\($0.package) (\($0.state))" }.joined(separator: ", ")
            let more = state.unfinished.count > 5 ? " and \(state.unfinished.count - 5) more" : ""
            let what = state.unfinished.isEmpty ? "dpkg was interrupted" : "left unfinished: \(list)\(more)"
            return .fail(what, remedy: Self.remedy(manager, state.unfinished))
        }
        let free = state.installed.filter { !state.held.contains($0) }
        guard !free.isEmpty else {
            let held = state.installed.isEmpty ? "" : "; \(state.installed.joined(separator: ", ")) held"
            return .ok("\(manager.rawValue) is in order\(held)")
        }
        let names = free.joined(separator: " ")
        let finding = "\(free.joined(separator: ", ")) not held: any upgrade of the host would upgrade them"
        switch manager {
        case .apt:
            return .fixable(
                finding,
                [PlannedChange("hold \(names)", commands: ["apt-mark hold \(names)"])],
                RemoteCommand(Self.script, free)
            )
        case .dnf: return .warn("\(finding); dnf versionlock add \(names)")
        case .zypper: return .warn("\(finding); zypper addlock \(names)")
        }
    }

    private static func remedy(_ manager: PackageTool, _ unfinished: [PackageState.Unfinished]) -> String {
        guard manager == .apt else { return manager == .dnf ? "dnf remove --duplicates" : "zypper verify" }
        let broken = unfinished.filter { $0.state == .broken }.map(\.package)
        let reinstall = broken.isEmpty ? "" : "apt-get install --reinstall \(broken.joined(separator: " ")) && "
        return "\(reinstall)dpkg --configure -a"
    }

    /// `$@` the packages.
    private static let script: StaticString = "apt-mark hold \"$@\""
}

/// What the package manager of a host is doing, and what it has left unfinished.
struct PackageState: Fact {
    static let name = "host.packages"

    init() {}

    struct Unfinished: Codable, Sendable, Hashable {
        let package: String
        let state: State
    }

    /// As `dpkg --audit` calls them; rpm has only the last one.
    enum State: String, Codable, Sendable, Hashable, CustomStringConvertible {
        case broken = "reinstallation required"
        case halfInstalled = "half installed"
        case unpacked = "unpacked, not configured"
        case halfConfigured = "half configured"
        case awaitsTrigger = "waits for another's trigger"
        case hasPendingTrigger = "its trigger is pending"
        case installedTwice = "installed twice"

        var description: String { rawValue }
    }

    struct Lock: Codable, Sendable, Hashable {
        let file: String
        let process: Int
        let command: String
    }

    struct Value: Codable, Sendable, Hashable {
        let manager: PackageTool?
        let unfinished: [Unfinished]
        /// dpkg was stopped while it wrote its database.
        let wasInterrupted: Bool
        let isDatabaseSound: Bool
        let locks: [Lock]
        /// Of kubelet, kubeadm and kubectl, in this order.
        let installed: [String]
        let held: [String]
    }

    static let wanted = ["kubelet", "kubeadm", "kubectl"]

    /// Changes nothing and takes no lock itself.
    ///
    /// Locks of dpkg, apt and rpm are the kernel's: whoever has one is in /proc/locks, by the file's inode, and has it open.
    /// dnf and zypper leave their process id in a file.
    var command: RemoteCommand {
        RemoteCommand(
            Script.packageState,
            as: .root
        )
    }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        let output = try SectionedOutput(complete: answer)
        let managers = try output.lines("manager").compactMap(PackageTool.init(rawValue:))
        let kubernetes = try output.lines("kubernetes").compactMap(Self.row)
        let installed = Self.wanted.filter { name in
            kubernetes.contains { $0.package == name && $0.abbreviation.dropFirst().first == "i" }
        }
        let excluded = try output.lines("excluded").flatMap(Self.patterns)
        return Value(
            manager: managers.first,
            unfinished: try output.lines("dpkg").compactMap(Self.row).compactMap { row in
                Self.state(row.abbreviation).map { Unfinished(package: row.package, state: $0) }
            } + (try output.lines("twice").map { Unfinished(package: $0, state: .installedTwice) }),
            wasInterrupted: !(try output.lines("interrupted").isEmpty),
            isDatabaseSound: try output.lines("database").isEmpty,
            locks: try output.rows("locks").compactMap { row in
                guard row.count >= 3, let process = Int(row[0]) else { return nil }
                return Lock(file: row[1], process: process, command: row[2...].joined(separator: " "))
            },
            installed: installed,
            held: installed.filter { name in
                kubernetes.contains { $0.package == name && $0.abbreviation.hasPrefix("h") }
                    || excluded.contains { Self.matches($0, name) }
            }
        )
    }

    /// `iF |name`: wanted, state and error as dpkg-query(1) abbreviates them.
    private static func row(_ line: String) -> (abbreviation: String, package: String)? {
        guard let bar = line.firstIndex(of: "|") else { return nil }
        return (String(line[..<bar]), String(line[line.index(after: bar)...]))
    }

    /// What is unfinished about a package; nil for one that is as it was wanted.
    private static func state(_ abbreviation: String) -> State? {
        let letters = Array(abbreviation)
        guard letters.count >= 2 else { return nil }
        if letters.count > 2, letters[2] == "R" { return .broken }
        switch letters[1] {
        case "H": return .halfInstalled
        case "U": return .unpacked
        case "F": return .halfConfigured
        case "W": return .awaitsTrigger
        case "t", "T": return .hasPendingTrigger
        default: return nil
        }
    }

    /// Package patterns of a line: `exclude=a b,c*`, `kubelet-0:1.31.14-*.*` or a bare name.
    private static func patterns(_ line: String) -> [String] {
        let text = line.firstIndex(of: "=").map { line[line.index(after: $0)...] } ?? line[...]
        return text.split { $0 == "," || $0.isWhitespace }.map(String.init)
    }

    /// `kubelet`, `kube*`, or a version of it; no other wildcard is understood, so what is unclear counts as not held.
    static func matches(_ pattern: String, _ name: String) -> Bool {
        if pattern == name || pattern.hasPrefix("\(name)-") { return true }
        guard let star = pattern.firstIndex(of: "*"), star != pattern.startIndex else { return pattern == "*" }
        return !pattern[..<star].contains("-") && name.hasPrefix(pattern[..<star])
            && pattern[pattern.index(after: star)...].isEmpty
    }

    /// Who holds a lock just now is not relied upon.
    func bound(_ value: Value) throws -> JSONValue? {
        try JSONValue(encoding: ["held": value.held, "installed": value.installed])
    }
}
