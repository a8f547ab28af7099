import ClusterModel
import RunEngine
import TestSupport
import Testing

@testable import ClusterSteps

private typealias Scene = HealthScene

@Suite("Health of a cluster")
struct ClusterHealthTests {
    /// masters, load balancers, etcd members that can be lost.
    private func expect(_ scene: Scene, _ verdict: ClusterHealth.Verdict, _ losses: (Int, Int?, Int), _ code: ExitCode)
    {
        let health = scene.health
        #expect(health.verdict == verdict, "\(scene): \(health.outages) \(health.down) \(health.wrong)")
        #expect(health.spareMasters == losses.0, "\(scene)")
        #expect(health.spareBalancers == losses.1, "\(scene)")
        #expect(health.spareMembers == losses.2, "\(scene)")
        #expect(health.exitCode == code, "\(scene)")
    }

    @Test("all well: as much can be lost as quorum, API servers and load balancers allow")
    func well() {
        expect(Scene(), .well, (1, 1, 1), .done)
        expect(Scene(etcd: "Lvvvv", api: "rrrrr", balancers: "Hss"), .well, (2, 2, 2), .done)
        expect(Scene(etcd: "L", api: "r", balancers: "H"), .well, (0, 0, 0), .done)
        expect(Scene(balancers: "", vip: nil), .well, (1, nil, 1), .done)
        expect(Scene(balancers: "kk", vip: nil), .well, (1, 1, 1), .done)
    }

    @Test("members that could not be asked are not down", arguments: [1, 2, 3])
    func unasked(count: Int) {
        var scene = Scene()
        scene.change = { statuses in
            for index in statuses.indices.suffix(count) {
                statuses[index] = EtcdStatus.Value()
                statuses[index].problem = "no etcdctl"
                statuses[index].couldNotLook = true
            }
        }
        expect(scene, .degraded, (0, 1, 0), .partial)
        #expect(scene.health.down == [])
        #expect(
            scene.health.wrong.map(\.what) == Array(repeating: "cannot be determined: etcd: no etcdctl", count: count)
        )
        // Gates stay closed where quorum is in doubt, and do not call it lost.
        #expect(scene.health.etcd.refusals.map(\.isOutage) == (count > 1 ? [false] : []))
    }

    @Test("no part that could not be looked at is down, or makes an outage")
    func unseen() {
        let masters: Set = ["master1", "master2", "master3"]
        let scenes = [
            Scene(unseen: ["master1": .api, "master2": .api, "master3": .api]),
            Scene(unseen: ["lb1": .balancer, "lb2": .balancer]),
            Scene(unseen: ["lb1": .addresses]),
            Scene(unseen: ["master1": .certificates]),
            Scene(away: masters, why: .refused),
        ]
        for scene in scenes {
            let health = scene.health
            #expect(health.verdict == .degraded && health.exitCode == .partial, "\(scene): \(health.outages)")
            #expect(health.down == [], "\(scene)")
            #expect(health.wrong.contains { $0.what.hasPrefix("cannot be determined: ") }, "\(scene)")
        }
        #expect(Scene(api: "xrr", unseen: ["master2": .api, "master3": .api]).health.outages == [])
        #expect(Scene(away: masters, why: .security).health.outages == [])
    }

    @Test("silent masters are an outage unless another host is served through the VIP")
    func fromAfar() {
        let masters: Set = ["master1", "master2", "master3"]
        expect(Scene(away: masters), .down, (0, 0, 0), .refused)
        let served = Scene(away: masters, isServedFromAfar: true)
        expect(served, .degraded, (0, 1, 0), .partial)
        #expect(served.health.isSeenToWork && !served.health.isMarginKnown && Scene().health.isMarginKnown)
    }

    @Test("masters that cannot be looked at hide no outage that shows through the VIP")
    func unseenAndDead() {
        let masters: Set = ["master1", "master2", "master3"]
        expect(Scene(api: "xxr", through: "connection refused", unseen: ["master3": .api]), .down, (0, 0, 0), .refused)
        expect(Scene(away: masters, why: .refused, isServedFromAfar: false), .down, (0, 0, 0), .refused)
        #expect(!Scene(away: masters, why: .refused).health.isSeenToWork)
    }

    @Test("load balancers in containers serve, and a VIP that answers needs no holder among the hosts")
    func balancersOfAllKinds() {
        expect(Scene(balancers: "Cc", through: "ok"), .well, (1, 1, 1), .done)
        expect(Scene(balancers: "Cx", through: "ok"), .degraded, (1, 0, 1), .partial)
        // A balancer outside of the inventory, or kube-vip that announces it by BGP.
        expect(Scene(balancers: "", through: "ok"), .well, (1, nil, 1), .done)
        expect(Scene(balancers: "ss", through: "ok"), .well, (1, 1, 1), .done)
        expect(Scene(balancers: "ss", through: "no answer in time"), .down, (0, 0, 0), .refused)
    }

    @Test(
        "a dead VIP is an outage, whoever should carry it, if another host gets no answer either",
        arguments: ["Hs", ""]
    )
    func deadVIP(balancers: String) {
        let dead = Scene(balancers: balancers, through: "no answer in time", isServedFromAfar: false).health
        #expect(dead.down.map(\.what) == ["no API server answers through the VIP 10.0.3.100: no answer in time"])
        #expect(dead.exitCode == .refused && dead.spareMasters == 0)
        let hairpin = Scene(balancers: balancers, through: "no answer in time", isServedFromAfar: true).health
        #expect(hairpin.verdict == .degraded && hairpin.wrong.map(\.part) == [.vip])
        #expect(Scene(balancers: balancers, through: "no answer in time").health.verdict == .degraded)
    }

    @Test("external etcd does not limit how many masters can be lost")
    func external() {
        expect(Scene(topology: .external), .well, (2, 1, 1), .done)
        expect(Scene(etcd: "Lvx", topology: .external), .degraded, (2, 1, 0), .partial)
        expect(Scene(etcd: "Lxx", topology: .external), .down, (0, 0, 0), .refused)
    }

    @Test("one member, API server or load balancer down: it works, and less can be lost")
    func degraded() {
        expect(Scene(etcd: "Lvx"), .degraded, (0, 1, 0), .partial)
        expect(Scene(api: "rrx"), .degraded, (1, 1, 1), .partial)
        expect(Scene(api: "rxx"), .degraded, (0, 1, 1), .partial)
        expect(Scene(balancers: "Hx"), .degraded, (1, 0, 1), .partial)
        expect(Scene(balancers: "Hk"), .degraded, (1, 0, 1), .partial)
        expect(Scene(balancers: "Hb"), .degraded, (1, 1, 1), .partial)
        expect(Scene(away: ["worker1"]), .degraded, (1, 1, 1), .partial)
        expect(Scene(away: ["lb2"]), .degraded, (1, 0, 1), .partial)
        expect(Scene(away: ["lb1"]), .degraded, (1, 0, 1), .partial)
        expect(Scene(away: ["master3"]), .degraded, (0, 1, 0), .partial)
        expect(Scene(etcd: "Lvvl", api: "rrrr"), .degraded, (1, 1, 1), .partial)
    }

    @Test("no quorum, no API server, no load balancer or no VIP: it does not serve, and that is said first")
    func down() {
        expect(Scene(etcd: "!xx"), .down, (0, 0, 0), .refused)
        #expect(Scene(etcd: "!xx").health.outages == ["etcd has no quorum (0 of 3 members healthy, 2 needed)"])
        expect(Scene(api: "xxx"), .down, (0, 0, 0), .refused)
        #expect(Scene(api: "xxx").health.outages == ["no API server is ready"])
        expect(Scene(balancers: "xx"), .down, (0, 0, 0), .refused)
        expect(Scene(balancers: "ss"), .down, (0, 0, 0), .refused)
        #expect(Scene(balancers: "ss").health.outages == ["no host holds the VIP 10.0.3.100"])
    }

    @Test("members out of sight are no lost quorum where one answers what only quorum can")
    func outOfSight() {
        let scene = Scene(away: ["master2", "master3"])
        expect(scene, .degraded, (0, 1, 0), .partial)
        expect(Scene(etcd: "!vv", away: ["master2", "master3"]), .down, (0, 0, 0), .refused)
    }

    @Test("when no host answers nothing is claimed, and the code says why; a changed host key comes first")
    func unknown() {
        let all: Set = ["master1", "master2", "master3", "worker1", "lb1", "lb2"]
        expect(Scene(away: all), .unknown, (0, 0, 0), .unreachable)
        expect(Scene(away: ["worker1"], why: .security), .degraded, (1, 1, 1), .security)
        expect(Scene(etcd: "!xv", away: ["master3"], why: .security), .down, (0, 0, 0), .security)
    }

    @Test("what is down is told once for a host that does not answer, and by its part for one that does")
    func told() {
        func lines(_ findings: [HealthFinding]) -> [String] {
            findings.map { "\($0.host?.text ?? "cluster"): \($0.what)" }
        }
        #expect(lines(Scene(away: ["master3"]).health.down) == ["master3: does not answer: no answer within 10 s"])
        #expect(lines(Scene(away: ["master3"]).health.wrong) == [])
        let part = Scene(etcd: "Lvx", api: "rrx", balancers: "Hx").health
        #expect(
            lines(part.down) == [
                "master3: etcd: no etcd process", "master3: API server: connection refused",
                "lb2: haproxy is not running (inactive)",
            ]
        )
        #expect(lines(part.wrong) == [])
        #expect(
            lines(Scene(balancers: "HH").health.wrong) == ["cluster: the VIP 10.0.3.100 is on lb1 and on lb2 at once"]
        )
        #expect(lines(Scene(balancers: "Hb").health.wrong).count == 2)
    }

    @Test("a database near its quota, a learner and a split brain are wrong though all is up")
    func wrong() {
        let full = Scene(change: { $0[1].databaseBytes = 2 << 30 }).health
        #expect(full.verdict == .degraded && full.wrong.map(\.host?.text) == ["master2"])
        #expect(full.wrong[0].what.hasSuffix("100 % of the quota of 2.0 GiB"), "\(full.wrong)")
        let learner = Scene(etcd: "Lvvl", api: "rrrr").health
        #expect(learner.wrong.map(\.what) == ["member m4 is still a learner"])
        let split = Scene(change: { $0[2].clusterID = 7 }).health
        #expect(split.verdict == .degraded && split.spareMembers == 0 && split.spareMasters == 0)
        #expect(split.wrong.contains { $0.what.contains("split brain") })
    }
}
