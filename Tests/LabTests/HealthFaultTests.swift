import Foundation
import Testing

extension LabSuite {
    @Suite("health names the cause of a fault")
    struct HealthFaultTests {
        struct Fault: CustomTestStringConvertible {
            /// Of `health-faults.sh`, with the hosts that play it.
            let scenes: KeyValuePairs<String, String>
            /// A pattern for each line of `HealthAnswer.lines`; there is no other.
            let causes: [String]
            var verdict = "degraded"
            /// What the bundle's first page must show below its verdict, from the logs.
            var logged: String?

            var testDescription: String { scenes.map { "\($0) on \($1)" }.joined(separator: ", ") }
        }

        private static let masters = "master1 master2 master3"

        static let ofHosts = [
            Fault(
                scenes: ["kubelet": "worker1 worker2", "no-scheduler": masters],
                causes: [
                    "kubelet worker1,worker2: kubelet is not running.* <- its Node is not Ready.* <- no node can run pods",
                    "scheduler master1,master2,master3: kube-scheduler has no manifest <- no kube-scheduler leads",
                ],
                verdict: "down",
                logged: "Stopped kubelet"
            ),
            Fault(
                scenes: ["containerd": "worker1"],
                causes: ["runtime worker1: containerd is not running"],
                logged: "Stopped containerd"
            ),
            Fault(
                scenes: ["kubelet-config": "worker2"],
                causes: ["kubelet worker2: kubelet is not running"],
                logged: "failed to load kubelet config"
            ),
            Fault(scenes: ["ssh": "worker2"], causes: ["host worker2: does not answer"]),
            Fault(
                scenes: ["one-master": "worker1"],
                causes: ["kubelet-endpoint worker1: its kubelet talks to master1 alone"]
            ),
            Fault(
                scenes: ["read-only-disk": "master1"],
                causes: ["node-condition worker2: its Node has ReadonlyFilesystem"]
            ),
            Fault(
                scenes: ["haproxy": "lb2"],
                causes: ["load-balancer lb2: haproxy is not running"],
                logged: "Stopped haproxy"
            ),
            Fault(
                scenes: ["keepalived": "lb2 lb1"],
                causes: ["load-balancer lb1,lb2: keepalived is not running.* <- no API server answers through the VIP"],
                verdict: "down"
            ),
            Fault(
                scenes: ["unlisted-master": "lb1"],
                causes: ["load-balancer-setup lb1: haproxy sends no clients to master3"]
            ),
            Fault(scenes: ["no-election": "master3"], causes: ["scheduler master3: kube-scheduler elects no leader"]),
            Fault(
                scenes: ["scheduler-flag": "master2"],
                causes: ["scheduler master2: kube-scheduler does not run"],
                logged: "unknown flag: --no-such-flag"
            ),
            Fault(
                scenes: ["frozen-controllers": masters],
                causes: ["controller-manager : no kube-controller-manager leads"],
                verdict: "down"
            ),
            Fault(
                scenes: ["api-flag": "master2"],
                causes: ["api-server master2: API server: connection refused"],
                logged: "unknown flag: --no-such-flag"
            ),
            Fault(scenes: ["no-etcd": "master3"], causes: ["etcd master3: etcd: no etcd process <- API server"]),
        ]

        static let ofPods = [
            Fault(scenes: ["no-dns": "master1"], causes: ["dns : cluster DNS has no ready pod"], verdict: "down"),
            Fault(
                scenes: ["dns-blocked": "worker2"],
                causes: ["dns worker2: cluster DNS at 10.96.0.10 does not answer"]
            ),
            Fault(
                scenes: ["service-blocked": "worker1"],
                causes: ["service worker1: it cannot reach the Service kubernetes"]
            ),
            Fault(
                scenes: ["no-webhook": "master1"],
                causes: ["webhook : webhook widgets.sample.lab .* sample/webhook has no ready endpoint"]
            ),
            Fault(
                scenes: ["no-aggregated": "master1"],
                causes: ["aggregated-api : aggregated API gone.example/v1 does not answer"]
            ),
            Fault(
                scenes: ["too-large": "master1"],
                causes: ["pending-pods : sample/faulty cannot be scheduled: .*Insufficient cpu"]
            ),
            Fault(
                scenes: ["no-cni": "worker1 worker2", "new-pods": "master1"],
                causes: ["pod-network worker1,worker2: pods get no sandbox: .*bridge"]
            ),
            Fault(
                scenes: ["no-image": "master1"],
                causes: ["system-pods worker1: pod faulty is not ready .(ErrImagePull|ImagePullBackOff)"]
            ),
            Fault(scenes: ["crash-loop": "master1"], causes: ["restarts worker1: faulty keeps ending with code 3"]),
            Fault(
                scenes: ["out-of-memory": "master1"],
                causes: ["restarts worker1: faulty was killed for lack of memory"]
            ),
        ]

        private let lab = Lab.here

        private func playing(
            _ scenes: KeyValuePairs<String, String>,
            address: String = "",
            _ body: () async throws -> Void
        ) async throws {
            func play(_ action: String) async throws {
                for (name, hosts) in scenes {
                    try await lab.play(
                        "health-faults.sh",
                        on: hosts.components(separatedBy: " "),
                        name,
                        action,
                        address
                    )
                }
            }
            try await play("make")
            let outcome = await Result { try await body() }
            try await play("undo")
            try outcome.get()
        }

        private func find(_ fault: Fault) async throws {
            let controller = try Controller()
            let patterns = try fault.causes.map { try Regex($0) }
            try await controller.waitUntilWell()
            let start = ContinuousClock.now
            try await playing(fault.scenes) {
                let told = try await controller.health(until: fault.testDescription) { told in
                    told.verdict == fault.verdict && told.lines.count == patterns.count
                        && zip(told.lines, patterns).allSatisfy { $0.prefixMatch(of: $1) != nil }
                }
                print(told)
                guard let logged = fault.logged else { return }
                // A changed pod starts only when the old one has ended, which takes an API server half a minute.
                let end = ContinuousClock.now + .seconds(120)
                var parts: [String]
                repeat {
                    let seconds = (ContinuousClock.now - start).components.seconds + 2
                    let page = text(of: try await controller.bundle("--since", "\(seconds)s").folder + "/index.html")
                    parts = page.components(separatedBy: #"<h2 id="hosts">"#)
                } while !parts[1].contains(logged) && ContinuousClock.now < end
                let (namesCause, hasLine) = (
                    parts[0].contains(told.causes[0].what.prefix(24)), parts[1].contains(logged)
                )
                #expect(
                    namesCause && hasLine,
                    "\(parts[1].split(separator: "\n").filter { $0.hasPrefix("<tr") }.suffix(40))"
                )
            }
            try await controller.waitUntilWell()
        }

        @Test("of hosts and the control plane, once, with its effects below it", arguments: ofHosts)
        func hosts(_ fault: Fault) async throws { try await find(fault) }

        @Test("of pods and Services", arguments: ofPods)
        func pods(_ fault: Fault) async throws { try await find(fault) }

        @Test("a master with both pods of CoreDNS cannot be lost")
        func singlePoint() async throws {
            let controller = try Controller()
            try await playing(["dns-on-master": "master1"]) {
                let told = try await controller.health(until: "one master has DNS") {
                    $0.verdict == "well" && $0.canLose.masters == 0
                }
                #expect(
                    told.singlePoints.map { "\($0.host): \($0.what)" } == [
                        "master1: it has all ready pods of cluster DNS"
                    ]
                )
            }
        }

        /// What `health` says with the lab's inventory after `edit`, with the backup and `silenced` silenced.
        private func health(
            _ controller: Controller,
            silenced: String = "",
            edit: (String) -> String = { $0 }
        ) async throws -> HealthAnswer {
            let silence = "\nsilence: { backup: this machine makes none\(silenced) }\n"
            try controller.write(edit(text(of: controller.inventory)) + silence, to: "edited.yaml")
            let answer = try await controller.rollbook("health", "--inventory", "edited.yaml", "--format", "json")
            return try answer.decode(HealthAnswer.self)
        }

        @Test("one unreachable DNS pod is named every time; silencing that hides no outage")
        func dnsPod() async throws {
            let controller = try Controller()
            let silenced = ", dns: only pods may ask"
            try await controller.waitUntilWell()
            let columns = "custom-columns=A:.metadata.name,B:.spec.nodeName,C:.status.podIP"
            let pod = try await lab.kubectl("-n kube-system get pods -l k8s-app=kube-dns --no-headers -o \(columns)")
                .split(whereSeparator: \.isWhitespace).map(String.init)
            try await playing(["dns-pod-blocked": pod[1]], address: pod[2]) {
                for _ in 1...4 {
                    let told = try await health(controller)
                    let named = told.lines.map { $0.hasPrefix("dns \(pod[1]): DNS pod \(pod[0]) ") }
                    #expect(told.verdict == "degraded" && named == [true], "\(told)")
                }
                #expect(try await health(controller, silenced: silenced).verdict == "well")
            }
            try await playing(["no-dns": "master1"]) {
                try await controller.health(until: "no DNS") { $0.verdict == "down" }
                #expect(try await health(controller, silenced: silenced).verdict == "down")
            }
            try await controller.waitUntilWell()
        }

        @Test("a VIP that rests on one master leaves none to lose, and a dead one is an outage")
        func vipOnMaster() async throws {
            let controller = try Controller()
            let vip = "10.77.0.101"
            // The workers go too, because SSH reaches them through a load balancer.
            func withoutBalancers(_ inventory: String) -> String {
                inventory.replacing(/loadBalancers:\n(  - .*\n)+/, with: "").replacing("10.77.0.100", with: vip)
                    .replacing(/workers:\n(  .*\n)+/, with: "")
            }
            try await playing(["own-vip": "master1"], address: vip) {
                let told = try await health(controller, edit: withoutBalancers)
                #expect(told.verdict == "degraded" && told.canLose.masters == 0, "\(told)")
                #expect(told.singlePoints.contains { $0.host == "master1" && $0.what.contains(vip) }, "\(told)")
            }
            let dead = try await health(controller, edit: withoutBalancers)
            #expect(dead.verdict == "down" && dead.causes.map(\.part) == ["vip"], "\(dead)")
        }

        @Test("etcd that keeps changing its leader")
        func elections() async throws {
            for _ in 1...5 {
                let members = try await lab.run("etcdctl", "endpoint", "status", "--cluster").split(separator: "\n").map
                {
                    $0.components(separatedBy: ", ")
                }
                let follower = try #require(members.first { $0[4] == "false" })
                try await lab.run("etcdctl", "move-leader", follower[1])
            }
            let told = try await Controller().health(until: "elections") { !$0.causes.isEmpty }
            #expect(told.causes.map(\.part) == ["etcd-elections"], "\(told)")
        }
    }
}
