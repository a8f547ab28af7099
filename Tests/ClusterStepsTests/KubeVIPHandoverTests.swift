import ClusterModel
import RemoteShell
import RunEngine
import Synchronization
import TestSupport
import Testing

@testable import ClusterSteps

@Suite("A drain behind kube-vip")
struct KubeVIPHandoverTests {
    /// The lease, and what the masters' kube-vip do with it.
    private struct World {
        var holder = "master1"
        var isRenewed = true
        var withAddress: Set = ["master1"]
        /// These run, and never take a lease.
        var deaf: Set<String> = []
        /// How often master1 wins the lease again after its restart, as kube-vip 1.2.3 did.
        var relapses = 0
        /// These masters do not reach the VIP.
        var cutOff: Set<String> = []
        /// These have another port in their manifest.
        var drifted: Set<String> = []
        var events: [String] = []
        /// What is done for the clients after the last stop.
        var clients: [String] = []

        mutating func answer(_ script: String, _ arguments: [String], on master: String) -> String? {
            switch script {
            case "\(Script.kubeVipLease)":
                return Fixtures.answer(KubeVIP.name, withAddress.contains(master) ? "holder" : "standby").text
                    .replacing(/\tmaster[12]\t/, with: "\t\(master)\t")
                    .replacing("\t6443", with: drifted.contains(master) ? "\t8443" : "\t6443")
                    .replacing(/\tok\t.*/, with: "\tok\t\(holder) \(isRenewed ? "now" : "")")
            case "\(Script.runKubectl)":
                holder = String(arguments.last?.firstMatch(of: /master[0-9]/)?.0 ?? "")
                isRenewed = !deaf.contains(holder)
                if isRenewed { withAddress.insert(holder) }
                if arguments.contains("plndr-cp-lock") { events.append("lease to \(holder)") }
            case "\(Script.kubeVipStop)":
                events.append("stop on \(master)")
                clients = []
                withAddress.remove(master)
                if relapses > 0 { (holder, withAddress, relapses) = (master, [master], relapses - 1) }
            case "\(Script.announceVip)": clients.append("announce on \(master)")
            case "\(Script.kubeVipRelease)": clients.append("reset on \(master)")
            case "\(Script.vipReadiness)":
                return cutOff.contains(master) ? "vip\tno\tno route to host\nend\n" : "vip\tok\t\nend\n"
            default: return nil
            }
            return ""
        }
    }

    private final class Shared: Sendable {
        let world: Mutex<World>
        init(_ world: World) { self.world = Mutex(world) }
    }

    private func drain(_ world: World) async throws -> (events: [String], problem: String) {
        let (after, problem) = try await drained(world)
        return (after.events, problem)
    }

    private func drained(_ world: World) async throws -> (after: World, problem: String) {
        let shared = Shared(world)
        let trial = EngineTrial(.sample(loadBalancers: 0), registry: .shipped)
        for master in trial.cluster.hosts(in: .master) {
            trial.answerAsPlanned(master)
            let name = master.name.text
            trial.hosts[name].answers = trial.hosts[name].answers.filter { $0.key.script != "\(Script.kubeVipLease)" }
            trial.hosts[name].responder = { _, script, arguments in
                CommandResult(text: shared.world.withLock { $0.answer(script, arguments, on: name) } ?? "")
            }
        }
        let plan = try await trial.plan(.toy([.toy(on: "master1", [ShellTrial.call(DrainBackend.kind, [:])])]))
        guard plan.obstacles.isEmpty else { return (world, plan.obstacles.map { "\($0)" }.joined()) }
        let problems = try await trial.execute(plan, on: trial.foldJournal(for: plan)).problems
        return (shared.world.withLock { $0 }, problems.map { "\($0)" }.joined())
    }

    @Test("the holder stops only after another master has taken the lease")
    func holder() async throws {
        let (events, problem) = try await drain(World())
        #expect(events == ["lease to master2", "stop on master1"] && problem == "", "\(problem)")
    }

    @Test("connections are reset only after the clients have heard of the new holder")
    func clients() async throws {
        let clients = try await drained(World()).after.clients
        #expect(clients == ["announce on master2", "reset on master1", "announce on master2"])
    }

    @Test(
        "a VIP that only its holder reaches is not served",
        arguments: [(["master1"], false), (["master1", "master3"], true)]
    )
    func unreached(cutOff: [String], fails: Bool) async throws {
        let problem = try await drain(World(cutOff: Set(cutOff))).problem
        #expect(fails ? problem.contains("master1 gets: /readyz: no route to host") : problem == "", "\(problem)")
    }

    @Test("a standby is left alone")
    func standby() async throws {
        let (events, problem) = try await drain(World(holder: "master3", withAddress: ["master3"]))
        #expect(events == [] && problem == "", "\(problem)")
    }

    @Test("an attempt that was interrupted after the handover only has to stop the old kube-vip")
    func interrupted() async throws {
        let (events, problem) = try await drain(World(holder: "master2", withAddress: ["master1", "master2"]))
        #expect(events == ["stop on master1"] && problem == "", "\(problem)")
    }

    @Test("the only master with the VIP is not stopped if its lease is not the one that was read")
    func unknownLease() async throws {
        let (events, problem) = try await drain(World(holder: ""))
        #expect(events == [] && problem.contains("does not name master1"), "\(problem)")
    }

    @Test("a master with another VIP is passed over, although it shares the lease")
    func otherVIP() async throws {
        #expect(try await drain(World(drifted: ["master2"])).events == ["lease to master3", "stop on master1"])
    }

    @Test("a master that does not take the lease is passed over")
    func oneDeaf() async throws {
        #expect(
            try await drain(World(deaf: ["master2"])).events == [
                "lease to master2", "lease to master3", "stop on master1",
            ]
        )
    }

    @Test("if none takes it, the lease goes back, and nothing stops")
    func allDeaf() async throws {
        let (events, problem) = try await drain(World(deaf: ["master2", "master3"]))
        #expect(events == ["lease to master2", "lease to master3", "lease to master1"])
        #expect(problem.contains("does not take the lease"))
    }

    @Test("a VIP that comes back is moved again, and not for ever", arguments: [(1, 2, false), (9, 3, true)])
    func relapse(relapses: Int, stops: Int, fails: Bool) async throws {
        let (events, problem) = try await drain(World(relapses: relapses))
        #expect(events.count { $0 == "stop on master1" } == stops)
        #expect(fails ? problem.contains("takes the VIP back") : problem == "", "\(problem)")
    }
}
