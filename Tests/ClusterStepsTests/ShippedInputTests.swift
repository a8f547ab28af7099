import ClusterModel
import Manifests
import RunEngine
import ShippedRunbooks
import TestSupport
import Testing

@testable import ClusterSteps

@Suite("The inputs of the shipped runbooks")
struct ShippedInputTests {
    /// A controller with one file and one folder.
    private struct Files: InputFiles {
        func isFolder(_ path: String) -> Bool? { ["a-file": false, "a-folder": true][path] }
    }

    private static func load(_ name: String) throws -> Runbook {
        try RunbookLoader.load(try #require(ShippedRunbooks.all[name]), path: name, catalogue: StepRegistry.shipped)
    }

    private static let needed = [
        "certificates-install": ["folder": "a-folder"], "cluster-create": ["version": "1.33.4"],
        "etcd-member-replace": ["reason": "dead"], "etcd-restore": ["backup": "20261120T221302Z-9f3a12c4"],
    ]

    /// `line` is the runbook and one assignment; other inputs that it needs get a right value.
    private func refusal(_ line: String) throws -> OperatorMessage? {
        let words = line.split(maxSplits: 2, omittingEmptySubsequences: false) { $0 == " " || $0 == "=" }.map(
            String.init
        )
        let given = (Self.needed[words[0]] ?? [:]).merging([words[1]: words[2]]) { $1 }
        let whole = try WholeRunbook(try Self.load(words[0]), including: Self.load)
        do { try whole.check(inputs: given, flags: [:], in: .sample(), files: Files()) } catch { return error }
        return nil
    }

    @Test(
        "a wrong value is refused by its name, with no host to ask",
        arguments: [
            ("node-remove host=all", "'all' is a group; name one host"),
            ("node-remove host=workers[0]", "the inventory has no host workers[0]"),
            ("node-remove host=worker1:worker2", "the inventory has no host"),
            ("node-remove host=lb1", "lb1 is not among 'masters:workers'"),
            ("node-remove host=", "'' is not a valid host"),
            ("master-replace old=worker1", "worker1 is not among 'masters'"),
            ("master-replace host=masters", "is a group"),
            ("master-replace host=two words", "is not a valid host name"),
            ("etcd-member-replace member=master9", "did you mean 'master1'?"),
            ("etcd-member-remove host=masters", "is a group"),
            ("etcd-save-member member=lb1", "lb1 is not among"),
            ("etcd-save-member host=controller", "picks no host"),
            ("failover-drill host=worker1", "worker1 is not among"),
            ("failover-drill faults=proxy,meteor", "'meteor' is not one of proxy,"),
            ("etcd-restore backup=yesterday", "is not a valid backup id"),
            ("etcd-restore identity=lost.key", "there is no such file: lost.key"),
            ("certificates-recover identity=a-folder", "a-folder is not a file"),
            ("certificates-install folder=lost", "there is no such folder"),
            ("certificates-renew names=apiserver.crt", "is not one of apiserver,"),
            ("host-maintenance between=night", "is not a valid window"),
            ("host-maintenance between=22:00-24:00", "is not a valid window"),
            ("etcd-maintenance share=101", "is not a percentage"),
            ("etcd-maintenance gain=-1", "is not 0 or more"),
            ("etcd-maintenance keep=-5", "is not 0 or more"),
            ("preflight version=banana", "is not a valid Kubernetes version"),
            ("cluster-create registry=https://registry.example", "is not a valid registry"),
            ("cluster-create repository=mirror.example", "is not a valid URL"),
            ("cluster-create endpoint=api.example:6443", "is not a valid DNS name"),
            ("cluster-create etcdImageTag=etcd:3.5.21-0", "is not a valid image tag"),
        ]
    )
    func wrong(line: String, says: String) throws {
        let found = try #require(try refusal(line))
        let name = line.drop { $0 != " " }.dropFirst().prefix { $0 != "=" }
        #expect(found.code == .usage && found.place == "--set \(name)" && found.event.contains(says), "\(found)")
    }

    @Test(
        "a right value is accepted",
        arguments: [
            "node-remove host=worker2", "master-replace old=master0", "etcd-member-replace host=worker1",
            "etcd-save-member member=etcd[1]", "failover-drill host=", "failover-drill faults=", "preflight version=",
            "preflight version=v1.34.1", "etcd-restore identity=a-file", "host-maintenance between=22:00-05:00",
            "etcd-maintenance share=0", "cluster-create registry=10.0.0.9:5000/mirror/k8s",
            "cluster-create repository=https://pkgs.k8s.io/core:/stable:/v1.33/deb/",
            "cluster-create endpoint=10.0.0.5",
        ]
    )
    func right(line: String) throws { #expect(try refusal(line) == nil) }

    @Test("a runbook that includes another one is held to that one's inputs")
    func included() throws {
        let text = """
            format: 1
            runbook: own
            summary: s
            inputs: { host: { type: string, required: true } }
            stages: [{ name: Remove, include: node-remove }]
            """
        let own = try RunbookLoader.load(Array(text.utf8), path: "own.yaml", catalogue: StepRegistry.shipped)
        let whole = try WholeRunbook(own, including: Self.load)
        let found = #expect(throws: OperatorMessage.self) {
            try whole.check(inputs: ["host": "all"], flags: [:], in: .sample(), files: Files())
        }
        #expect(found?.event == "'all' is a group; name one host")
    }

    @Test("only a few take any text, and steps or kubeadm judge those")
    func freeText() throws {
        let free = try ShippedRunbooks.all.keys.flatMap { name in
            try Self.load(name).inputs.filter { [.string, .strings].contains($0.type) && $0.form == nil }.map(\.name)
        }
        #expect(
            Set(free) == [
                "acceptLoss", "clients", "confirm", "folder", "ignore", "ignorePreflightErrors", "names", "namespace",
                "objects",
                "poweredOff", "programs", "skipPhases", "then", "version",
            ]
        )
    }

    @Test("the choices are those that the steps know")
    func choices() throws {
        func form(_ runbook: String, _ input: String) throws -> InputForm? {
            try Self.load(runbook).inputs.first { $0.name == input }?.form
        }
        #expect(try form("failover-drill", "faults") == .items(Fault.allCases.map(\.rawValue)))
        #expect(
            try form("certificates-renew", "names") == .items(KubeadmCertificate.all(in: ClusterPaths()).map(\.name))
        )
    }

    @Test("what a check lists for one worker does not grow with the workers")
    func linear() {
        func listed(workers: Int) -> [Int] {
            let cluster = Cluster.sample(workers: workers)
            let target = StepTarget(host: cluster.hosts(in: .worker)[0], cluster: cluster)
            return StepCatalogue.checks.map { $0.init().facts(on: target).count }
        }
        #expect(listed(workers: 2) == listed(workers: 50))
    }
}
