import Foundation
import Testing

extension LabSuite {
    /// What the cluster can lose, told while parts of it are really gone.
    @Suite("health")
    struct HealthTests {
        private struct Told: Decodable {
            struct Losses: Decodable, Equatable {
                let masters: Int
                let loadBalancers: Int
                let etcdMembers: Int
            }
            struct Finding: Decodable { let host: String? }
            let v: Int
            let verdict: String
            let canLose: Losses
            let down: [Finding]
            let outages: [String]
        }

        private func expect(
            _ verdict: String,
            _ losses: (Int, Int, Int),
            down hosts: [String],
            _ code: Int32,
            headline: String
        ) async throws {
            let controller = try Controller()
            let text = try await controller.health()
            #expect(text.code == code, "\(text)")
            #expect(text.output.hasPrefix(headline), "\(text)")
            let json = try await controller.health(options: "--format", "json")
            #expect(json.code == code, "\(json)")
            let told = try json.decode(Told.self)
            #expect(told.v == 1 && told.verdict == verdict, "\(json)")
            let expected = Told.Losses(masters: losses.0, loadBalancers: losses.1, etcdMembers: losses.2)
            #expect(told.canLose == expected, "\(json)")
            #expect(Set(told.down.compactMap(\.host)).sorted() == hosts, "\(json)")
            #expect(told.outages.isEmpty == (verdict != "down"), "\(json)")
        }

        @Test("all well: 0, and one of each can be lost")
        func well() async throws {
            // Pods take a moment to get over what an earlier test did to their nodes.
            try await Controller().waitUntilWell()
            // Masters that run no etcd are not held back by its quorum.
            let (masters, text) = Lab.topology == .stacked ? (1, "1 master") : (2, "2 masters")
            try await expect(
                "well",
                (masters, 1, 1),
                down: [],
                0,
                headline: "lab is healthy. It can survive the loss of: \(text), 1 etcd member, 1 load balancer.\n"
            )
        }

        @Test("an API server that cannot reach an aggregated API does not count")
        func aggregated() async throws {
            try await Lab.here.withAggregatedAPI {
                try await Lab.here.shell(
                    "master2",
                    "nft 'table ip own { chain out { type filter hook output priority 0; tcp dport 8443 reject with tcp reset; }; }'"
                )
                let answer = try await Controller().health()
                try await Lab.here.shell("master2", "nft delete table ip own")
                #expect(
                    answer.code == 13 && answer.output.firstMatch(of: /master2 .*lab[.]example/) != nil,
                    "\(answer)"
                )
            }
        }

        @Test("one member stopped: 13, no more member and so no master can be lost")
        func member() async throws {
            try await Lab.here.with("service stop master3 etcd") {
                try await expect(
                    "degraded",
                    (0, 1, 0),
                    down: ["master3"],
                    13,
                    headline: "lab is up. It can survive the loss of: 0 masters, 0 etcd members, 1 load balancer.\n"
                )
            }
        }

        @Test("a load balancer's haproxy stopped: 13, no more load balancer can be lost")
        func balancer() async throws {
            try await Lab.here.with("service stop lb2 haproxy") {
                try await expect(
                    "degraded",
                    (1, 0, 1),
                    down: ["lb2"],
                    13,
                    headline: "lab is up. It can survive the loss of: 1 master, 1 etcd member, 0 load balancers.\n"
                )
            }
        }

        @Test("two members stopped: 4, and that etcd has no quorum is the first that is said")
        func quorum() async throws {
            try await Lab.here.with("service stop master2 etcd", "service stop master3 etcd") {
                try await expect(
                    "down",
                    (0, 0, 0),
                    down: ["master1", "master2", "master3"],
                    4,
                    headline: "lab is down: etcd has no quorum ("
                )
            }
        }

        @Test("no master in sight: 13 while another host is served through the VIP, and 4 when none is")
        func allOutOfSight() async throws {
            let controller = try Controller()
            try await Lab.here.with("sshd stop master1", "sshd stop master2", "sshd stop master3") {
                let served = try await controller.health()
                #expect(
                    served.code == 13 && served.output.hasPrefix("lab is up. Rollbook cannot determine how many"),
                    "\(served)"
                )
                for master in UpgradeDrill.masters { try await Lab.here.run("fault", "network", "cut", master) }
                let gone = try await controller.health()
                #expect(gone.code == 4 && gone.output.hasPrefix("lab is down: "), "\(gone)")
            }
        }

        @Test(
            "no master can ask its API server: 13, and none is called down",
            arguments: [
                "echo 'users: [' >admin.conf",
                "sed -i \"s|authority-data: .*|authority-data: $(base64 -w0 pki/etcd/ca.crt)|\" admin.conf",
                "sed -i 's|client-key-data: .*|client-key: /no/such.key|' admin.conf",
            ]
        )
        func withoutAdministrator(damage: String) async throws {
            let lab = Lab.here
            for master in UpgradeDrill.masters {
                try await lab.shell(master, "cd /etc/kubernetes; cp -p admin.conf /run/admin.conf; \(damage)")
            }
            let outcome = await Result {
                try await expect(
                    "degraded",
                    (0, 1, 1),
                    down: [],
                    13,
                    headline: "lab is up. Rollbook cannot determine how many"
                )
            }
            for master in UpgradeDrill.masters { try await lab.shell(master, "cp -p /run/admin.conf /etc/kubernetes/") }
            try outcome.get()
        }

        @Test("two masters out of sight while etcd serves: 13, nothing is claimed to be lost that answers to others")
        func outOfSight() async throws {
            try await Lab.here.with("sshd stop master2", "sshd stop master3") {
                try await expect(
                    "degraded",
                    (0, 1, 0),
                    down: ["master2", "master3"],
                    13,
                    headline: "lab is up. It can survive the loss of: 0 masters, 0 etcd members, 1 load balancer.\n"
                )
            }
        }
    }
}
