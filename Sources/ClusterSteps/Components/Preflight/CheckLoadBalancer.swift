import ClusterModel
import RunEngine

/// `preflight.load-balancer`: a load balancer works, starts at boot, knows every master, and loses the VIP when it should.
///
/// Sources: haproxy(1), keepalived(8) and nginx(8) for the programs' own checks; keepalived.conf(5).
struct CheckLoadBalancer: PreflightCheck {
    static let name = "load-balancer"
    static let title = "Load balancers"
    static let summary = "HAProxy or nginx, keepalived, their servers, and how the VIP moves"

    func concerns(_ host: Host, in cluster: Cluster) -> Bool { host.has(.loadBalancer) }

    func facts(on target: StepTarget) -> [FactRequest] {
        target.cluster.hosts(in: .loadBalancer).map {
            FactRequest(LoadBalancerState(target.cluster.paths), on: $0.name)
        }
    }

    func assess(_ facts: any FactReader, on host: Host) async throws -> Assessment {
        let cluster = facts.cluster
        let fact = LoadBalancerState(cluster.paths)
        let own = try await facts.read(fact, on: host.name)
        let others = await SharedReading(
            facts,
            of: cluster.hosts(in: .loadBalancer).filter { $0.name != host.name }
        ) { _ in fact }
        let contained = own.otherBalancers(on: host)
        guard own.units.contains(where: \.isInstalled) || !contained.isEmpty || own.otherMover != nil else {
            return .warn("nothing is set up here yet: neither haproxy, nginx nor keepalived is installed")
        }
        var report = Report()
        let balancer = own.proxyUnit
        if !contained.isEmpty, balancer?.state.isActive != true {
            report.fine.append("\(contained.map(\.displayName).joined(separator: " and ")) runs")
        } else if let balancer {
            Self.check(balancer, own, &report)
        } else {
            report.fail("neither haproxy nor nginx is installed", "apt-get install haproxy, or dnf install haproxy")
        }
        if let (program, route) = own.route(of: cluster) { Self.check(route, of: program, own, cluster, &report) }
        if let vip = cluster.vip,
            !others.known.isEmpty || !others.silent.isEmpty || own[.keepalived]?.isConfigured == true
        {
            Self.checkKeepalived(own, on: host, others, vip, cluster, &report)
        }
        if let first = report.failures.first {
            return .fail(report.text + others.remark, remedy: first.remedy)
        }
        guard report.doubts.isEmpty else { return .warn(report.text + others.remark) }
        return .ok(report.fine.joined(separator: "; ") + others.remark)
    }

    /// What holds for every program: its own check, its unit.
    private static func check(_ unit: LoadBalancerState.Unit, _ state: LoadBalancerState.Value, _ report: inout Report)
    {
        let name = unit.program.rawValue
        let command =
            switch unit.program {
            case .haproxy: "haproxy -c \(state.haproxyOptions)"
            case .keepalived: "keepalived -t"
            case .nginx: "nginx -t"
            }
        if let verdict = unit.verdict, verdict.exitCode != 0 {
            let finding = "\(command) ends with \(verdict.exitCode)\(Self.complaint(verdict.said))"
            if verdict.isWithoutEnd {
                report.doubt(
                    "\(command) did not end\(unit.program == .haproxy ? " within 4 s: does every name resolve?" : "")"
                )
            } else if unit.refusesConfiguration {
                report.fail(finding, command)
            } else {
                report.doubt(finding)
            }
        }
        if unit.state.active == "failed" {
            report.fail("\(name) failed", "systemctl reset-failed \(name); systemctl start \(name)")
        } else if !unit.state.isActive {
            report.fail("\(name) is \(unit.state.displayName)", "systemctl enable --now \(name)")
        } else if !unit.state.isEnabled {
            report.doubt("\(name) would not start at the next boot: systemctl enable \(name)")
        } else {
            report.fine.append("\(name) runs")
        }
    }

    /// The most informative line of a program's error output.
    private static func complaint(_ said: [String]) -> String {
        let telling =
            said.first { line in ["[ALERT]", "[emerg]", "rror"].contains { line.contains($0) } }
            ?? said.first { !LoadBalancerState.Verdict.isRemark($0) } ?? said.first
        return telling.map { ": \($0)" } ?? ""
    }

    private static func check(
        _ route: APIRoute,
        of program: LoadBalancerState.Program,
        _ state: LoadBalancerState.Value,
        _ cluster: Cluster,
        _ report: inout Report
    ) {
        let isNginx = program == .nginx
        let files =
            isNginx ? "\(cluster.paths.nginx) or what it includes" : "the files of haproxy -c \(state.haproxyOptions)"
        let edit = "edit \(files), then systemctl reload \(program)"
        let accepting = route.listeners.map { route.sections[$0] }
        if let doubt = route.doubt { return report.doubt(doubt) }
        guard !accepting.isEmpty, route.ownership != .free else {
            let place = accepting.isEmpty ? "" : " on the VIP"
            let listener = isNginx ? "server of nginx listens on" : "frontend of haproxy binds"
            report.fail("no \(listener) port \(cluster.loadBalancerPort)\(place)", edit)
            return
        }
        if let vip = cluster.vip, !state.bindsForeignAddresses,
            accepting.contains(where: { $0.binds.contains { IPAddress.areSame($0.address, vip) && !$0.isTransparent } })
        {
            report.fail(
                "\(program) binds the VIP \(vip), and cannot start where it is not: net.ipv4.ip_nonlocal_bind is 0",
                "sysctl -w net.ipv4.ip_nonlocal_bind=1, and the same in /etc/sysctl.d"
            )
        }
        let sections = route.toCheck
        let name = sections.first?.name ?? accepting[0].name
        let pool = "\(program)'s \(isNginx ? "upstream" : "backend") \(name)"
        let masters = cluster.hosts(in: .master)
        let missing = route.missingMasters
        if sections.contains(where: \.hasTemplate) {
            report.doubt("\(pool) has a server-template: its servers are not compared")
        } else if !missing.isEmpty {
            let list = missing.map { "\($0.name) (\($0.clusterAddress))" }.joined(separator: ", ")
            report.fail("\(list) \(missing.count == 1 ? "is not a server" : "are not servers") of \(pool)", edit)
        }
        for server in sections.flatMap(\.servers) {
            let place = "\(server.displayName) of \(pool)"
            if !masters.contains(where: { server.likeness(to: $0) != nil }) {
                report.doubt("\(place) is not a master of the inventory")
            } else if server.isDisabled {
                report.doubt("\(place) is disabled")
            } else if !server.isChecked, !isNginx {
                // nginx has no checks to turn on: it goes by connections that fail.
                report.doubt("\(place) has no check: it gets connections when it is dead")
            }
        }
        if let misdirection = route.misdirection { report.doubt(misdirection) }
        if !isNginx, let slow = state.backends.slowness(for: cluster) { report.doubt(slow) }
        if let cutting = route.shortTimeout { report.doubt(cutting) }
        if missing.isEmpty { report.fine.append("\(name) has the \(masters.count) masters") }
    }

    private static func checkKeepalived(
        _ state: LoadBalancerState.Value,
        on host: Host,
        _ others: SharedReading<LoadBalancerState.Value>,
        _ vip: String,
        _ cluster: Cluster,
        _ report: inout Report
    ) {
        let unit = state[.keepalived]
        if let mover = state.otherMover {
            report.fine.append("\(mover.displayName) moves the VIP")
            // Its configuration is the host's only where it is known to have the VIP.
            guard mover.name == LoadBalancerState.Program.keepalived.rawValue, state.vrrp.instance(of: vip) != nil
            else {
                return
            }
        } else {
            guard let unit, unit.isInstalled else {
                report.doubt("keepalived is not installed: the VIP \(vip) cannot move here")
                return
            }
            guard unit.isConfigured else {
                report.fail("keepalived has no configuration, or an empty one", "write \(cluster.paths.keepalived)")
                return
            }
            check(unit, state, &report)
        }
        guard let instance = state.vrrp.instance(of: vip) else {
            if let doubt = state.vrrp.doubt {
                report.doubt("keepalived is not checked: \(doubt)")
            } else {
                report.fail("no vrrp_instance of keepalived has the VIP \(vip)", "edit \(cluster.paths.keepalived)")
            }
            return
        }
        let edit = "edit \(cluster.paths.keepalived) or what it includes, then systemctl reload keepalived"
        let failover = VIPFailover(
            own: VIPFailover.Member(name: host.name, address: host.clusterAddress, instance: instance),
            others: others.known.compactMap { other in
                other.value.vrrp.instance(of: vip).map {
                    VIPFailover.Member(name: other.host.name, address: other.host.clusterAddress, instance: $0)
                }
            }
        )
        for text in failover.disagreements { report.fail("keepalived's \(text): each would hold the VIP", edit) }
        for text in failover.doubts { report.doubt(text) }
        if let slow = instance.slowness { report.doubt(slow) }
        guard !instance.tracks.isEmpty else {
            report.doubt(
                "keepalived's \(instance.name) tracks no script or process: the VIP stays on a dead \(state.proxy.rawValue)"
            )
            return
        }
        if let outcome = failover.outcome {
            for text in outcome.stays {
                if outcome.moves { report.doubt(text) } else { report.fail("the VIP would not move: \(text)", edit) }
            }
            guard outcome.stays.isEmpty else { return }
        }
        let checks = instance.tracks.map(\.name).joined(separator: ", ")
        report.fine.append("priority \(instance.priority), and the VIP leaves when \(checks) fails")
    }
}

/// What was found on one load balancer.
private struct Report {
    private(set) var failures: [(text: String, remedy: String)] = []
    private(set) var doubts: [String] = []
    var fine: [String] = []

    mutating func fail(_ text: String, _ remedy: String) { failures.append((text, remedy)) }

    mutating func doubt(_ text: String) { doubts.append(text) }

    var text: String { (failures.map(\.text) + doubts).joined(separator: "; ") }
}
