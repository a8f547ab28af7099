import ClusterModel
import RunEngine
import TestSupport
import Testing

@testable import ClusterSteps

@Suite("What a run counts as worse than before")
struct HealthSnapshotTests {
    private func snapshot(_ scene: HealthScene, without unasked: String = "") -> HealthSnapshot {
        let health = scene.health
        let asked = health.cluster.hosts.map(\.name).filter { $0.text != unasked }
        return HealthSnapshot(health, asked: Set(asked), silences: scene.silences)
    }

    private func worse(_ after: HealthScene, than before: HealthScene) -> [String] {
        snapshot(after).findings(newSince: snapshot(before)).filter { $0.state != .warning }.map(\.name.description)
    }

    @Test("a part that worked is worse when it is down, also beside an older fault")
    func newFault() {
        #expect(worse(HealthScene(api: "rxr"), than: HealthScene()) == ["api-server@master2"])
        #expect(worse(HealthScene(api: "xxr"), than: HealthScene(api: "rxr")) == ["api-server@master1"])
        #expect(worse(HealthScene(through: "timeout"), than: HealthScene(through: "ok")) == ["vip"])
    }

    @Test("a part that could not be checked before, or whose host had failed, is not worse")
    func notSeenToWork() {
        #expect(worse(HealthScene(api: "rxr"), than: HealthScene(unseen: ["master2": .api])).isEmpty)
        #expect(worse(HealthScene(balancers: "Hx"), than: HealthScene(away: ["lb2"])).isEmpty)
    }

    @Test("leases that expire under an older alarm of etcd are not worse")
    func alarm() {
        let expired = HealthSnapshot(findings: [HealthSnapshot.Finding(FindingName(.scheduler), .down, "no leader")])
        let full = HealthScene(change: { $0[0].alarms = [EtcdAlarm(kind: "NOSPACE", member: 0x1)] })
        #expect(expired.findings(newSince: snapshot(full)).isEmpty)
        #expect(expired.findings(newSince: snapshot(HealthScene())) == expired.findings)
    }

    @Test("a part that can no longer be checked is unknown, not down")
    func unknown() {
        let findings = snapshot(HealthScene(unseen: ["master2": .api])).findings(newSince: snapshot(HealthScene()))
        #expect(findings.map(\.state) == [.unknown])
    }

    @Test("a host that was not asked is not reported as unreachable")
    func notAsked() {
        #expect(snapshot(HealthScene(away: ["worker1"]), without: "worker1").findings.isEmpty)
        #expect(worse(HealthScene(away: ["worker1"]), than: HealthScene()) == ["host@worker1"])
    }

    @Test("between turns, the facts that give only warnings are not read, nor those that a gate has just read")
    func quick() async throws {
        let world = try ShippedWorld(ShippedWorld.cluster(masters: 3, workers: 1), upgrades: true)
        defer { world.close() }
        let (cluster, hosts) = (world.trial.cluster, world.trial.hosts)
        let source = HealthSnapshots(connections: hosts, parallel: 1, silences: Silences())
        let asked = Set(cluster.hosts.map(\.name))
        func factsRead(by body: () async -> HealthSnapshot) async -> Int {
            let earlier = hosts.calls.count
            _ = await body()
            return hosts.calls.dropFirst(earlier).reduce(0) { sum, call in
                if case .facts(let count) = call.kind { sum + count } else { sum }
            }
        }
        let ofGate = FactCache(cluster: cluster, connections: hosts, parallel: 1)
        await ofGate.prefetch(KubernetesAPI.facts(in: cluster))

        let full = await factsRead { await source.snapshot(of: cluster, asking: asked) }
        let quick = await factsRead { await source.quickSnapshot(of: cluster, asking: asked, reusing: nil) }
        let reusing = await factsRead { await source.quickSnapshot(of: cluster, asking: asked, reusing: ofGate) }
        // Each of three masters has certificates, etcd's activity, and the readiness of its API server.
        #expect(full - quick == 6 && quick - reusing == 3, "\(full), \(quick), \(reusing)")
    }

    @Test("the number of hosts that a turn contacts does not depend on the number of workers", arguments: [10, 1000])
    func hostsOfTurn(workers: Int) throws {
        let cluster = Cluster.sample(workers: workers)
        let source = HealthSnapshots(connections: EngineTrial().hosts, parallel: 1, silences: Silences())
        #expect(source.hosts(toAskAfter: [try #require(HostName("worker4"))], in: cluster).count == 8)
    }
}
