package import ClusterModel
package import RunEngine

/// Programs, units, configurations and their own checks on a load balancer.
///
/// Passwords do not leave the host: VRRP's is sent as a 16-bit digest, enough to see that two differ. HAProxy's files are those
/// that the running one was started with, else those of its unit.
package struct LoadBalancerState: Fact {
    package static let name = "host.load-balancer"

    private let paths: [String]

    package init(_ paths: ClusterPaths) { self.paths = [paths.haproxy, paths.keepalived, paths.nginx] }

    package enum Program: String, Codable, Sendable, Hashable, CaseIterable { case haproxy, keepalived, nginx }

    /// The result of a program's own configuration check.
    package struct Verdict: Codable, Sendable, Hashable {
        package let exitCode: Int
        package let said: [String]

        /// 124 comes from timeout; and keepalived 2.2.7 ends its own check with SIGTERM if script_user is another user.
        var isWithoutEnd: Bool { [124, 143].contains(exitCode) }

        /// Whether the line is only a warning, with which keepalived still works.
        static func isRemark(_ line: String) -> Bool {
            ["SECURITY VIOLATION", "WARNING", "Truncating auth_pass"].contains { line.contains($0) }
        }
    }

    package struct Unit: Codable, Sendable, Hashable {
        package let program: Program
        package let isInstalled: Bool
        /// It has a configuration that is not empty.
        package let isConfigured: Bool
        package let state: UnitState
        /// nil when there was nothing to check.
        package let verdict: Verdict?

        /// Whether it would not start with its configuration.
        ///
        /// keepalived ends with 6 for scripts that run without script security, which hides the codes of real errors, and with 5 for
        /// a password that it cuts to eight characters.
        var refusesConfiguration: Bool {
            guard let verdict, verdict.exitCode != 0, !verdict.isWithoutEnd else { return false }
            let mayBeWarnings = verdict.exitCode == 6 || verdict.exitCode == 5 && !verdict.said.isEmpty
            return !(program == .keepalived && mayBeWarnings && verdict.said.allSatisfy(Verdict.isRemark))
        }
    }

    package struct Value: Codable, Sendable, Hashable {
        package let units: [Unit]
        /// `-f FILE …`, as HAProxy is started with.
        package let haproxyOptions: String
        package let backends: HAProxyBackends
        /// The listeners and pools of nginx; nil for none.
        var nginxSections: [HAProxyBackends.Section]?
        package let vrrp: KeepalivedConfiguration
        /// Whether a program may bind an address that the host does not have.
        package let bindsForeignAddresses: Bool
        /// The running programs, however they were started; nil for none.
        package var processes: [BalancingProcess]?
        /// By the program's name; nil for none.
        var layouts: [String: ConfigurationLayout]?

        func layout(of program: Program) -> ConfigurationLayout { layouts?[program.rawValue] ?? ConfigurationLayout() }

        package subscript(_ program: Program) -> Unit? { units.first { $0.program == program } }

        /// The process of a program that systemd does not run; nil where it does, or none runs.
        func process(_ program: Program) -> BalancingProcess? {
            guard self[program]?.state.isActive != true else { return nil }
            return processes?.first { $0.name == program.rawValue }
        }

        /// What passes connections on besides HAProxy and nginx as units; `ipvs` on a node is kube-proxy's.
        func otherBalancers(on host: Host) -> [BalancingProcess] {
            (processes ?? []).filter { one in
                if let program = Program(rawValue: one.name) {
                    return program != .keepalived && process(program) != nil
                }
                return !one.movesVIP && (one.name != "ipvs" || host.role == .loadBalancer)
            }
        }

        /// What moves the VIP besides keepalived as a unit.
        var otherMover: BalancingProcess? {
            (processes ?? []).first {
                $0.movesVIP && ($0.name != Program.keepalived.rawValue || process(.keepalived) != nil)
            }
        }
    }

    /// Each program's own check has its own timeout: HAProxy resolves every server's name, for 20 s if DNS does not answer.
    package var command: RemoteCommand {
        RemoteCommand(Script.loadBalancerState, paths)
    }

    package func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        let output = try SectionedOutput(complete: answer)
        let installed = try output.lines("installed")
        let configured = try output.lines("configured")
        let states = try output.rows("units")
        let layouts = Program.allCases.reduce(into: [String: ConfigurationLayout]()) { layouts, program in
            layouts[program.rawValue] = (try? output.lines("layout-\(program)")).map(ConfigurationLayout.init)
        }
        let vrrp = layouts[Program.keepalived.rawValue] ?? ConfigurationLayout()
        let nginx = Self.nginxSections((try? output.lines("nginx-routing")) ?? [], layouts[Program.nginx.rawValue])
        let units = Program.allCases.map { program in
            let name = program.rawValue
            return Unit(
                program: program,
                isInstalled: installed.contains(name),
                isConfigured: configured.contains(name),
                state: UnitState(states.first { $0.first == name } ?? []),
                verdict: Self.verdict(try? output.lines(name))
            )
        }
        let processes = (BalancingProcess.list(try? output.rows("processes")) ?? []).filter {
            !Self.isApplication($0, beside: units)
        }
        return Value(
            units: units,
            haproxyOptions: try output.rows("haproxy-options").first?.joined(separator: " ") ?? "",
            backends: HAProxyBackends(try output.lines("backends")),
            nginxSections: nginx.isEmpty ? nil : nginx,
            vrrp: KeepalivedConfiguration(vrrp.lines(of: Self.files(try output.lines("vrrp")))),
            bindsForeignAddresses: try output.line("nonlocal") == "1",
            processes: processes.isEmpty ? nil : processes,
            layouts: layouts.isEmpty ? nil : layouts
        )
    }

    /// Whether a proxy belongs to a pod such as an ingress controller, which must not hide that the host's own proxy is down.
    ///
    /// An enabled nginx may be a web server, so it says nothing about other programs.
    private static func isApplication(_ process: BalancingProcess, beside units: [Unit]) -> Bool {
        guard process.isContained, !process.movesVIP else { return false }
        return units.contains { $0.state.isEnabled && ($0.program == .haproxy || $0.program.rawValue == process.name) }
    }

    /// Read as the steps that edit these files read them.
    private static func nginxSections(_ lines: [String], _ layout: ConfigurationLayout?) -> [HAProxyBackends.Section] {
        var files = BalancerFiles(Self.files(lines).mapValues(\.asText), layout: layout ?? ConfigurationLayout())
        files.hasBangComments = false
        return ProxySections(files, isNginx: true).sections
    }

    /// Lines of several files, each headed by `#file PATH`.
    private static func files(_ lines: [String]) -> [String: [String]] {
        var files: [String: [String]] = [:]
        var path = ""
        for line in lines {
            if line.hasPrefix("#file ") {
                path = String(line.dropFirst(6))
            } else {
                files[path, default: []].append(line)
            }
        }
        return files
    }

    /// An exit code, and lines behind `| `.
    private static func verdict(_ lines: [String]?) -> Verdict? {
        guard let lines, let code = lines.first.flatMap({ Int($0) }) else { return nil }
        let said = lines.dropFirst().map { String($0.dropFirst(2)) }.filter { !$0.isEmpty }
        return Verdict(exitCode: code, said: said)
    }

    /// Plans are not bound to this fact, because no change is based on it.
    package func bound(_ value: Value) throws -> JSONValue? { nil }
}
