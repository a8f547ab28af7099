import ClusterModel
import RemoteShell
import RunEngine
import TestSupport
import Testing

@testable import ClusterSteps

@Suite("Advice, from what the practice cluster showed")
struct AdviceTests {
    private static let cluster = Cluster(id: Cluster.sample().id, vip: "10.0.3.100", hosts: Cluster.sample().hosts)

    private func recorded<F: Fact>(_ fact: F, _ name: String) throws -> F.Value {
        try fact.parse(Fixtures.answer(F.name, name))
    }

    private func facts(
        apiFlags: [String] = ["--authorization-mode=Node,RBAC", "--audit-policy-file=/p", "--audit-log-path=-"],
        version: String = "1.37.1"
    ) throws -> AdviceFacts {
        let (cluster, masters) = (Self.cluster, Self.cluster.hosts(in: .master))
        let api = KubernetesAPI(on: masters[0], in: cluster)
        func each<Value>(_ value: Value) -> AdviceFacts.OfHosts<Value> { masters.map { ($0, .success(value)) } }
        let manifest =
            "spec: { containers: [{ image: 'k8s/kube-apiserver:v\(version)', command: [\(apiFlags.map { "'\($0)'" }.listed)] }] }"
        return AdviceFacts(
            cluster: cluster,
            now: try #require(UTCMoment("2026-12-27T00:00:00Z")),
            nodes: .success(try recorded(ClusterNodes(api), "lab-with-leaders")),
            load: .success(try recorded(ClusterLoad(api), "lab")),
            members: each(try recorded(EtcdStatus(pki: ""), "healthy-leader")),
            activity: each(try recorded(EtcdActivity(cluster.paths), "lab")),
            hardware: each(HardwareSize.Value(processors: 2, memory: 3800)),
            settings: each(try NodeSettings.Value(["/m/kube-apiserver.yaml": manifest])),
            secretProviders: each("aescbc"),
            exposure: each(try recorded(NodeExposure(of: masters[0]), "lab"))
        )
    }

    /// The rules that are not met, each with what was read.
    private func remarks(_ facts: AdviceFacts) -> [AdviceRule: String] {
        Advice(facts).outcomes.reduce(into: [:]) { found, entry in
            switch entry.outcome {
            case .met: break
            case .remark(let read, _): found[entry.rule] = read
            case .unknown(let why): found[entry.rule] = "unknown: " + why
            }
        }
    }

    @Test("a sound cluster has no remark")
    func sound() throws { #expect(remarks(try facts()) == [:]) }

    @Test("too few hosts, too small, too far apart, and too old")
    func design() throws {
        var facts = try facts()
        facts.cluster = .sample(masters: 2, loadBalancers: 1)
        facts.members = [(facts.cluster.hosts[0], .success(Members.health("Lv").statuses[0].status))]
        facts.hardware[1].value = .success(HardwareSize.Value(processors: 1, memory: 3800))
        facts.activity[2].value = .success(EtcdActivity.Value(roundTripMicroseconds: ["a": 130_000]))
        facts.now = try #require(UTCMoment("2027-10-01T00:00:00Z"))
        #expect(
            remarks(facts) == [
                .masters: "2 masters", .members: "2 voting members, of which 0 may fail",
                .balancers: "1 load balancer and no VIP in the inventory",
                .masterSize: "5 nodes; master2: 1 core, 3800 MiB",
                .roundTrip: "130 ms on average from master3; election timeout 1000 ms",
                .support: "1.37.1, supported until 2027-10-28",
            ]
        )
    }

    @Test("a release after the last known one gets an estimated end of support, and is not taken as supported for ever")
    func unknownRelease() throws {
        var facts = try facts(version: "1.99.0")
        #expect(remarks(facts)[.support] == nil)
        facts.now = try #require(UTCMoment("2060-01-01T00:00:00Z"))
        #expect(remarks(facts)[.support]?.contains("it should end around 2048-") == true)
    }

    @Test("too much on a node, applications on a master, and policies without effect")
    func load() throws {
        var facts = try facts()
        var load = try facts.load.get()
        load.nodes["worker1"]?.requested.pods = 111
        load.nodes["master2"]?.applications = 2
        load.networkPolicies = 3
        facts.load = .success(load)
        #expect(Set(remarks(facts).keys) == [.limits, .upgradeRoom, .masterWorkloads, .networkPolicies])
        load.daemonImages.append("docker.io/calico/node:v3")
        facts.load = .success(load)
        #expect(remarks(facts)[.networkPolicies] == nil)
    }

    @Test(
        "flags that leave the API open or unlogged",
        arguments: [
            ([], [AdviceRule.authorization, .audit]),
            (
                ["--authorization-mode=Node,RBAC", "--authorization-mode=AlwaysAllow", "--audit-log-path=-"],
                [.authorization, .audit]
            ),
            (["--authorization-mode=Node,Webhook,RBAC", "--audit-policy-file=/p"], [.audit]),
        ] as [([String], Set<AdviceRule>)]
    )
    func flags(flags: [String], rules: Set<AdviceRule>) throws {
        #expect(Set(remarks(try facts(apiFlags: flags)).keys) == rules)
    }

    @Test(
        "the first provider of the first group with Secrets decides",
        arguments: [
            ("[{ resources: [secrets], providers: [identity: {}, aescbc: {}] }]", "identity"),
            ("[{ resources: [configmaps], providers: [aescbc: {}] }]", "identity"),
            (
                "[{ resources: [events], providers: [identity: {}] }, { resources: ['*.*'], providers: [kms: {}] }]",
                "kms"
            ),
        ]
    )
    func providers(groups: String, provider: String) throws {
        #expect(
            try AdviceFacts.secretProvider(in: ["/e": "resources: \(groups)"], on: Self.cluster.hosts[0]).get()
                == provider
        )
    }

    @Test("a host that cannot be looked at leaves a rule open, unless another one breaks it")
    func unseen() throws {
        var facts = try facts()
        facts.secretProviders[0].value = .failure(.refusal("master1: no answer"))
        #expect(remarks(facts) == [.plainSecrets: "unknown: master1: no answer"])
        facts.secretProviders[1].value = .success("identity")
        #expect(remarks(facts) == [.plainSecrets: "master2: Secrets are written in plain text"])
    }

    @Test("quantities in all their spellings")
    func quantities() throws {
        let rows = "room\tw\t4\t1Gi\t110\npod\tw\tn\t\t3\t250m 1.5 \t64Mi 1e6 2k\nend\n"
        let fact = ClusterLoad(KubernetesAPI(on: Self.cluster.hosts[0], in: Self.cluster))
        let node = try fact.parse(ProbeBatch.Answer(exitCode: 0, output: Array(rows.utf8))).nodes["w"]
        #expect(node?.movable == ClusterLoad.Amount(millicores: 1750, bytes: (64 << 20) + 1_002_000, pods: 1))
    }
}
