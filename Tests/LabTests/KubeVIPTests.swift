import Foundation
import TestSupport
import Testing

extension LabSuite {
    /// These need `lab up --layout kube-vip`, whose inventory names no VIP.
    @Suite("real kube-vip, without load balancers")
    struct KubeVIPTests {
        let lab = Lab.here
        let tour: TourTests
        var controller: Controller { tour.controller }

        static let manifest = "/etc/kubernetes/manifests/kube-vip.yaml"

        init() async throws { tour = try await TourTests() }

        /// The masters that have the VIP, or with 101 the address of the Service.
        func holders(of number: Int = 100) async throws -> [String] {
            let addresses = try await tour.outputs(of: "ip -o addr show to 10.77.0.\(number)")
            return zip(UpgradeDrill.masters, addresses).filter { !$1.isEmpty }.map(\.0)
        }

        @discardableResult
        func drain(_ master: String, code: Int = 0, saying: String = "rollbook") async throws -> Answer {
            try await controller.run([lab.scene("drain-master.yaml"), "host=\(master)"], code: code, saying: saying)
        }

        /// Proves that this master's kube-vip works, without Rollbook: it takes the lease, and serves at the VIP.
        func moveVIP(to master: String) async throws {
            let patch = #"{"spec":{"holderIdentity":"\#(master)"}}"#
            try await lab.kubectl("-n kube-system patch lease plndr-cp-lock --type=merge -p \(patch)")
            try await lab.shell(master, "timeout 20 sh -c 'until ip -o addr | grep -q 10.77.0.100; do sleep 1; done'")
            for other in UpgradeDrill.masters where other != master {
                try await lab.shell(
                    other,
                    "timeout 30 sh -c 'while ip -o addr | grep -q 10.77.0.100; do sleep 1; done'"
                )
            }
            // The old holder may have announced it last.
            try await Task.sleep(for: .seconds(4))
            #expect(try await lab.kubectl("get --raw /readyz") == "ok")
            // The old holder ends, and after the earlier drains its kubelet would wait five minutes.
            _ = try await tour.outputs(
                of: "[ ! -e \(Self.manifest) ] || pgrep -x kube-vip || systemctl restart kubelet"
            )
            try await tour.waitUntilHealthy()
        }

        @Test("init and describe name kube-vip without a warning, and the first backup reaches level 4")
        func found() async throws {
            let login = ["--identity-file", "\(lab.state)/id_ed25519", "--known-hosts", "\(lab.state)/known_hosts"]
            let answer = try await controller.process(
                ["init", "ops@10.77.0.12", "-o", "found.yaml", "--jump", "ops@10.77.0.13"] + login
            ).run()
            try #require(
                answer.code == 0 && answer.output.contains("VIP 10.77.0.100, which kube-vip holds"),
                "\(answer)"
            )
            #expect(!answer.output.contains("Not found out"), "\(answer)")
            let described = try await controller.rollbook("describe", "--inventory", "found.yaml")
            #expect(
                described.output.contains("kube-vip at 10.77.0.100") && described.output.contains("flannel"),
                "\(described)"
            )
            try await tour.runUnnoticed(["nightly-backup", "--inventory=found.yaml"], saying: "verified at level 4")
            try await tour.expectWorkingCluster()
        }

        @Test("20 drains of the VIP's holder: another master has the VIP each time, and a Service's address moves too")
        func drains() async throws {
            try await lab.apply("kube-vip-service.yaml")
            let request =
                "curl -sf --noproxy '*' -m 2 --retry 30 --retry-delay 1 --retry-all-errors http://10.77.0.101/"
            try #require(try await controller.bash(request, deadline: .seconds(120)).output == "hello\n")
            try await Clients.undisturbed(by: "20 drains", fromPod: true, ofService: true) {
                for _ in 1...20 {
                    let holder = try #require(try await holders().first)
                    try await drain(holder, saying: "the addresses of Services leave this master with the VIP")
                    let now = try await holders() + holders(of: 101)
                    #expect(now.count == 2 && !now.contains(holder), "\(holder) to \(now)")
                    try await lab.shell(holder, "pgrep -x kube-vip")
                }
            }
            try await tour.expectWorkingCluster()
        }

        @Test(
            "a master whose kube-vip is missing or does not work gets no lease, and the refusal's command repairs that"
        )
        func withoutSuccessor() async throws {
            try await moveVIP(to: "master1")
            let remove = "rm \(Self.manifest); timeout 60 sh -c 'while pgrep -x kube-vip; do sleep 1; done'"
            try await lab.shell("master3", remove)
            // It runs, but asks an address where no API server is.
            let deaf =
                "sed 's/ip: 127.0.0.1/ip: 10.77.0.31/' \(Self.manifest) >/run/deaf; old=$(pgrep -x kube-vip); cp /run/deaf \(Self.manifest)"
            try await lab.shell(
                "master2",
                deaf + #"; timeout 90 sh -c "until pgrep -x kube-vip | grep -vx $old; do sleep 1; done""#
            )
            try await drain("master1", code: 5, saying: "kube-vip runs on master2, but does not take the lease")
            try await controller.abandonLast()
            try await lab.shell(
                "master1",
                "timeout 60 sh -c 'until curl -skf -m 1 https://10.77.0.100:6443/readyz; do sleep 1; done'"
            )
            #expect(try await holders() == ["master1"])

            try await lab.shell("master2", remove)
            let refusal = try await drain("master1", code: 4, saying: "no other master can take the VIP 10.77.0.100")
            #expect("\(refusal)".contains("rollbook run load-balancers-configure"))
            try await tour.runUnnoticed(["load-balancers-configure"], saying: "with admin.conf for super-admin.conf")
            try await controller.expectIdle("load-balancers-configure")
            try await drain("master1")
            #expect(try await holders() == ["master2"])
            try await moveVIP(to: "master3")
        }

        @Test("a kube-vip with health_check_port never ends by itself, and can take the VIP again after its drain")
        func withHealthCheck() async throws {
            func replaceManifest(with file: String) async throws {
                let started = #"timeout 120 sh -c "until pgrep -x kube-vip | grep -vx $old; do sleep 1; done""#
                try await lab.shell("master1", "old=$(pgrep -x kube-vip); cp \(file) \(Self.manifest); \(started)")
            }
            let variable = #"s/^    env:$/&\n    - name: health_check_port\n      value: "2113"/"#
            try await lab.shell("master1", "cp \(Self.manifest) /run/usual; sed '\(variable)' /run/usual >/run/checked")
            try await replaceManifest(with: "/run/checked")
            try await moveVIP(to: "master1")
            #expect(try await lab.shell("master1", "curl -s -m 5 http://127.0.0.1:2113/healthz") == "OK")
            try await Clients.undisturbed(by: "a drain with health_check_port") { try await drain("master1") }
            #expect(try await !holders().contains("master1"))
            try await moveVIP(to: "master1")
            try await replaceManifest(with: "/run/usual")
            try await tour.waitUntilHealthy()
        }

        @Test("failover-drill: the VIP leaves a master that is cut off, or whose API server has died")
        func drill() async throws {
            try await controller.backup()
            let plan = try await controller.rollbook("plan", "failover-drill")
            #expect(plan.output.contains("kube-vip's lease lasts 15 s"), "\(plan)")
            // kube-vip's default lease needs these, as that warning says.
            try controller.write(
                text(of: controller.inventory) + "drills: { budget: 25s, keptBudget: 30s, limit: 40s }\n",
                to: "inventory.yaml"
            )
            for fault in ["holder", "apiserver", "etcd"] {
                let holder = try #require(try await holders().first)
                let seen = try await Clients.during {
                    try await tour.run(
                        ["failover-drill", "faults=\(fault)", "host=\(holder)", "duration=30s"],
                        saying: "PASS \(fault)"
                    )
                }
                print("clients, drill \(fault): \(seen.summary)")
                let now = try await holders()
                #expect(now.count == 1 && now != [holder], "\(holder) to \(now)")
                try await tour.expectWorkingCluster()
            }
        }

        @Test("cluster-create: only the first master has a manifest of kube-vip, and all three can take the VIP")
        func created() async throws {
            let manifest = try await lab.shell("master1", "cat \(Self.manifest)")
            try await lab.run(["reinstall", "--bare"] + UpgradeDrill.nodes)
            try await lab.play("old-coredns.sh", on: ["master1"])
            try await lab.shell(
                "master1",
                #"mkdir -p /etc/kubernetes/manifests; printf %s "$1" >\#(Self.manifest)"#,
                manifest
            )
            let inventory = text(of: controller.inventory).replacing(
                "cluster:\n",
                with: "cluster:\n  vip: 10.77.0.100\n"
            )
            try controller.write(inventory, to: "inventory.yaml")
            try await tour.run(NewCluster.creation(), saying: "backup verified")
            try await lab.heal()
            for master in ["master2", "master3"] { try await moveVIP(to: master) }
        }
    }
}
