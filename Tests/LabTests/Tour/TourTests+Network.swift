import Foundation
import Testing

extension LabSuite.TourTests {
    @Test("firewall-open: the cluster's hosts get through new firewalls, and strangers do not")
    func firewall() async throws {
        let hosts = Set(["master2", "worker1", drill.members[1]]).sorted()
        let (peer, member) = (drill.members[0], Lab.topology == .stacked ? 12 : 42)
        let needed = [
            ("master1", "21/10250"), ("lb1", "12/6443"), ("master1", "\(member)/2379"), (peer, "\(member)/2380"),
        ]
        func dial(_ place: String) -> String { "timeout 1 bash -c ': </dev/tcp/10.77.0.\(place)' && echo open || :" }

        try await lab.run(["ufw"] + hosts)
        for host in hosts { try await lab.shell(host, "ufw allow 22/tcp; ufw logging off; ufw --force enable") }
        for (host, place) in needed { #expect(try await lab.shell(host, dial(place)) == "", "\(place)") }
        // Load balancers that the inventory does not list are clients.
        let opening = ["firewall-open", "clients=10.77.0.1,10.77.0.31,10.77.0.32"]
        let plan = try await run(opening).errors
        // The lab's pod network has no rules of its own, so the test follows the plan's warning.
        let forwarding = try #require(plan.firstMatch(of: /pods are cut off: (.*)/)).1
        for node in ["master2", "worker1"] { try await lab.shell(node, String(forwarding)) }
        for (host, place) in needed { try #require(try await lab.shell(host, dial(place)) == "open\n", "\(place)") }
        #expect(try await controller.bash(dial("\(member)/2379")).output == "")
        try await waitUntilHealthy()
        for host in hosts { try await lab.shell(host, "ufw disable; rm -r /etc/ufw /usr/sbin/ufw") }
    }

    @Test("load-balancers-configure: both proxies get an exporter")
    func loadBalancers() async throws {
        try await runUnnoticed(["load-balancers-configure", "metrics=add"])
        for (host, number) in [("lb1", 31), ("lb2", 32)] {
            let metrics = try await lab.shell(host, "curl -sf -m 5 http://10.77.0.\(number):8405/metrics")
            #expect(metrics.contains(/haproxy_backend_active_servers\{proxy="[^"]*api[^"]*"\} 3/), "\(number)")
        }
    }

    @Test("failover-drill: the standby takes the VIP")
    func failover() async throws {
        let takeovers = "journalctl -u keepalived | grep -c 'Entering MASTER STATE' || :"
        let before = try await outputs(of: takeovers, on: UpgradeDrill.balancers)
        try await run(["failover-drill", "faults=keepalived", "duration=8s"], saying: "PASS keepalived")
        #expect(try await outputs(of: takeovers, on: UpgradeDrill.balancers) != before)
        #expect(
            try await outputs(of: "systemctl is-active keepalived", on: UpgradeDrill.balancers) == [
                "active\n", "active\n",
            ]
        )
    }
}
