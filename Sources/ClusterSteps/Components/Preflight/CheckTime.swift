import ClusterModel
import RunEngine

/// `preflight.time`: something keeps the clock right, now and after the next boot, and it agrees with the other hosts' clocks.
///
/// The admin machine notes its uptime around each reading, so every clock is known to lie in an interval; two clocks differ
/// for certain only as far as their intervals are apart. What is reported is that certain difference, never more, so a slow
/// link cannot raise an alarm, and a small difference may go unseen. A clock that differs from most of the others is the one
/// that is wrong. Sources: timedatectl(1), chronyc(1).
struct CheckTime: PreflightCheck {
    static let name = "time"
    static let title = "Clocks"
    static let summary = "Clock synchronised, and in agreement with the other hosts"

    /// Source: etcd, `rafthttp`: "prober found high clock drift" begins at 1 s.
    static let warnFrom = Duration.seconds(1)
    /// kubeadm dates its certificates back by 5 min, leases last 15 to 40 s: 5 s is a fault of the clock, and early enough.
    static let failFrom = Duration.seconds(5)

    func concerns(_ host: Host, in cluster: Cluster) -> Bool { true }

    func sharedFacts(in cluster: Cluster) -> [FactRequest] {
        cluster.hosts.map { FactRequest(HostClock(), on: $0.name) }
    }

    func assess(_ facts: any FactReader, on host: Host) async throws -> Assessment {
        let own = try await facts.read(HostClock(), on: host.name)
        let clocks = await facts.survey(ClockSurvey.self)
        if let problem = Self.difference(of: own, from: clocks, atLeast: Self.failFrom) {
            return .fail(problem, remedy: Self.setting(own))
        }
        if own.container == nil, !own.isSynchronised {
            guard let service = own.running.first else {
                return .fail("no time service synchronises its clock", remedy: Self.starting(own))
            }
            return .fail(
                "\(service) runs, but the clock is not synchronised",
                remedy: service.hasPrefix("chrony")
                    ? "chronyc -n sources" : "systemctl status \(service)"
            )
        }
        if let problem = Self.difference(of: own, from: clocks, atLeast: Self.warnFrom) { return .warn(problem) }
        if own.container == nil, !own.running.isEmpty, own.enabled.isEmpty {
            return .warn("the clock is synchronised, but \(own.running[0]) would not start at the next boot")
        }
        if own.running.count > 1 {
            return .warn("\(own.running.joined(separator: " and ")) both set the clock: keep one of them")
        }
        let basis: String
        if own.isSynchronised, let service = own.running.first {
            basis = "synchronised by \(service)"
        } else if let container = own.container {
            basis = "the clock is that of the machine it runs on (\(container))"
        } else {
            basis = "synchronised by a service of another name"
        }
        return .ok(basis + Self.agreement(of: own, with: clocks) + clocks.remark)
    }

    private static func starting(_ own: HostClock.Value) -> String {
        guard let service = own.installed.first else {
            return "apt-get install -y chrony, or dnf install -y chrony && systemctl enable --now chronyd"
        }
        return service == "systemd-timesyncd" ? "timedatectl set-ntp true" : "systemctl enable --now \(service)"
    }

    private static func setting(_ own: HostClock.Value) -> String {
        if own.container != nil { return "set the clock of the machine that the container runs on" }
        guard let service = own.running.first else { return starting(own) }
        return service.hasPrefix("chrony") ? "chronyc makestep" : "systemctl restart \(service)"
    }

    /// Names the hosts whose clocks are for certain that far away, when they are more than half of all others that are known.
    ///
    /// With half of them on each side, it is unknown which half is wrong, so all are named.
    private static func difference(
        of own: HostClock.Value,
        from clocks: ClockSurvey,
        atLeast limit: Duration
    ) -> String? {
        guard let mine = own.offset else { return nil }
        let apart = clocks.count(apartFrom: mine, atLeast: limit)
        guard 2 * apart > clocks.others, let first = clocks.first(apartFrom: mine, atLeast: limit) else { return nil }
        let amount = first.ahead < .zero ? .zero - first.ahead : first.ahead
        let direction = first.ahead < .zero ? "behind" : "ahead of"
        let rest = apart == 1 ? "" : " and \(apart - 1) more"
        let doubt = clocks.others == 1 ? "; one of the two is wrong" : ""
        return "its clock is at least \(amount.brief) \(direction) that of \(first.host)\(rest)\(doubt)\(clocks.remark)"
    }

    /// With how many of the others it agrees, as far as that can be measured.
    private static func agreement(of own: HostClock.Value, with clocks: ClockSurvey) -> String {
        guard let mine = own.offset else { return "; not compared with the others" }
        guard clocks.others > 0 else { return "" }
        let near = clocks.others - clocks.count(apartFrom: mine, atLeast: warnFrom)
        return near == clocks.others
            ? "; it agrees with the other \(near == 1 ? "host" : "\(near) hosts")"
            : "; it agrees with \(near) of \(clocks.others) others"
    }
}

/// What a host's clock shows, and what keeps it right.
struct HostClock: Fact {
    static let name = "host.clock"

    init() {}

    /// What a host's clock shows minus the admin machine's uptime, in milliseconds: known only to lie between two values.
    struct Offset: Codable, Sendable, Hashable {
        let least: Int64
        let most: Int64

        /// How far this clock is ahead of another for certain, negative when it is behind; nil when both may be equal.
        func certainlyAhead(of other: Offset) -> Duration? {
            if least > other.most { return .milliseconds(least - other.most) }
            return most < other.least ? .milliseconds(most - other.least) : nil
        }
    }

    struct Value: Codable, Sendable, Hashable {
        let isSynchronised: Bool
        /// Services that keep a clock right, by the names of their units without `.service`.
        let running: [String]
        let installed: [String]
        let enabled: [String]
        /// The kind of container it is; nil for a machine.
        let container: String?
        /// Nil if the time of the request was not recorded.
        let offset: Offset?
    }

    /// The clock is looked at last, next to the end of the answer, whose arrival the admin machine notes.
    ///
    /// The time since the shell's own start is time that the host spent between the question and its look at the clock.
    var command: RemoteCommand {
        RemoteCommand(
            Script.hostClock
        )
    }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        let output = try SectionedOutput(complete: answer)
        let status = try output.lines("synchronised")
        let clock = try output.rows("clock").first ?? []
        guard clock.count >= 2, let now = Double(clock[0]) else { throw IncompleteAnswer(section: "clock") }
        let units = Self.units(try output.lines("units"))
        var worked: Double = 0
        if clock.count == 3, let ticks = Double(try output.line("ticks")), ticks > 0, let started = Double(clock[2]),
            let uptime = Double(clock[1])
        {
            // Both are cut to hundredths; inside some containers the uptime is the container's own, and says nothing.
            worked = max(0, uptime - started / ticks - 0.02)
        }
        let shown = Int64(now * 1000)
        let offset = answer.window.map { window in
            let least = shown - window.upperBound.milliseconds - 1
            return Offset(
                least: least,
                most: max(least, shown - window.lowerBound.milliseconds - Int64(worked * 1000))
            )
        }
        return Value(
            isSynchronised: status.contains("yes")
                || status.contains { $0.hasPrefix("Leap status") && !$0.hasSuffix("Not synchronised") },
            running: units.filter { $0.state == "active" }.map(\.name),
            installed: units.map(\.name),
            enabled: units.filter { ["enabled", "static", "generated", "alias"].contains($0.atBoot) }.map(\.name),
            container: try output.lines("container").first,
            offset: offset
        )
    }

    /// The units that exist, each once: `chronyd` and `chrony` may be two names of one.
    private static func units(_ lines: [String]) -> [(name: String, state: String, atBoot: String)] {
        var units: [[Substring: Substring]] = []
        for line in lines {
            guard let equals = line.firstIndex(of: "=") else { continue }
            let key = line[..<equals]
            if key == "Id" { units.append([:]) }
            if !units.isEmpty { units[units.count - 1][key] = line[line.index(after: equals)...] }
        }
        var seen: Set<Substring> = []
        return units.compactMap { unit in
            guard unit["LoadState"] == "loaded", let id = unit["Id"], seen.insert(id).inserted else { return nil }
            let name = id.hasSuffix(".service") ? id.dropLast(".service".count) : id
            return (String(name), String(unit["ActiveState"] ?? ""), String(unit["UnitFileState"] ?? ""))
        }
    }

    /// Plans are not bound to this fact: no change is based on it, and a clock differs at every reading.
    func bound(_ value: Value) throws -> JSONValue? { nil }
}
