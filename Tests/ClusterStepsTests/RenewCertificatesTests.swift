import ClusterModel
import Foundation
import RemoteShell
import RunEngine
import TestSupport
import Testing

@testable import ClusterSteps

@Suite("Renewing certificates")
struct RenewCertificatesTests {
    @Test(
        "all masters have new certificates and a control plane that reads them, and no client met one that was restarted"
    )
    func renewed() async throws {
        let whole = try await ShippedRunbookCase(runbook: "certificates-renew", masters: 3).prepared().whole
        let lines = whole.endState.filter { $0.contains("certificates=") || $0.contains("restarted last=") }
        let masters = ["master1", "master2", "master3"]
        #expect(
            lines == masters.flatMap { ["\($0): certificates=renewed", "\($0): restarted last=kube-scheduler"] }
        )
        #expect(whole.endState.filter { $0.hasPrefix("incident") || $0.hasSuffix("is away") } == [])
    }

    @Test("with nothing due no master is taken out of service, and the plan says when one will be")
    func notDue() async throws {
        let runbook = ShippedRunbookCase(runbook: "certificates-renew", masters: 3)
        let world = try runbook.world(runbook.cluster)
        defer { world.close() }
        let plan = try await runbook.plan(in: world, with: ["within": "30d"])
        #expect(plan.obstacles == [])
        #expect(!plan.hasChanges)
        #expect(plan.steps.contains { "\($0.decision)".contains("and is due from 2027-10-22 on") })
    }

    private static func outlook(_ name: String, names: [String] = [], days: Int64 = 30) throws -> RenewalOutlook {
        let fact = HostCertificates(paths: ClusterPaths(), address: "10.0.1.1")
        let found = try fact.parse(Fixtures.answer(HostCertificates.name, name))
        return try RenewalOutlook(found, ClusterPaths(), names: names, limit: .seconds(days * 86400))
    }

    @Test(
        "due by the first that ends, among those that are wanted",
        arguments: [
            ("ends-in-20-days", [], true), ("expired", [], true), ("debian-12-master", [], false),
            ("one-ends-soon", [], true), ("one-ends-soon", ["apiserver"], true),
            ("one-ends-soon", ["scheduler.conf"], false),
            ("debian-12-worker", [], false),
        ] as [(String, [String], Bool)]
    )
    func due(name: String, names: [String], isDue: Bool) throws {
        #expect(try Self.outlook(name, names: names).isDue == isDue)
    }

    @Test("refused where kubeadm has no key to sign with, and by a clock that certificates are ahead of")
    func refused() throws {
        #expect(try Self.outlook("external-authority").obstacle?.event.contains("external CA") == true)
        #expect(try Self.outlook("clock-in-2025").clockProblem?.event.contains("is the clock wrong?") == true)
        #expect(try Self.outlook("ends-in-20-days").obstacle == nil)
        #expect(throws: OperatorMessage.self) { try Self.outlook("expired", names: ["api-server"]) }
    }

    @Test(
        "health names what ends first and the command that renews it",
        arguments: [
            ("debian-12-master", nil), ("ends-in-20-days", "rollbook run certificates-renew"),
            ("expired", "rollbook run certificates-recover"),
        ] as [(String, String?)]
    )
    func health(name: String, next: String?) throws {
        let fact = HostCertificates(paths: ClusterPaths(), address: "10.0.1.1")
        let finding = RenewalOutlook.finding(
            try fact.parse(Fixtures.answer(HostCertificates.name, name)),
            ClusterPaths()
        )
        #expect(finding?.next == next)
    }

    @Test("a renewal that was cut off is due whatever its certificates say")
    func unfinished() throws {
        let fact = HostCertificates(paths: ClusterPaths(), address: "10.0.1.1")
        let text = Fixtures.answer(HostCertificates.name, "debian-12-master").text
            .replacing(
                "[clients]",
                with: "[unfinished]\n20261219T193000Z-0011aabb\n[copies]\n/root/.kube/config\n[clients]"
            )
        let found = try fact.parse(ProbeBatch.Answer(exitCode: 0, output: Array(text.utf8)))
        let outlook = try RenewalOutlook(found, ClusterPaths(), names: [], limit: .zero)
        #expect(outlook.isDue && found.copies == ["/root/.kube/config"])
    }

    /// Runs the script that restarts a pod on a folder with a kubelet of its own.
    @Test(
        "a pod is restarted by its manifest, which is never away and keeps all that it said",
        arguments: ["etcd", "kube-apiserver"]
    )
    func restarted(component: String) async throws {
        let tree = try HostTree(try #require(HostName("master1")))
        defer { tree.remove() }
        let manifest = """
            apiVersion: v1
            kind: Pod
            metadata:
              labels:
                component: \(component)
              name: \(component)
            spec:
              containers:
              - command:
                - \(component)
                - --data-dir=/var/lib/etcd

            """
        let path = "/etc/kubernetes/manifests/\(component).yaml"
        try tree.write(path, manifest, mode: 0o600)
        try tree.process(100, component, [component, "--data-dir=/var/lib/etcd"])
        try tree.process(101, "etcd", ["etcd", "--data-dir=/srv/another"])
        try tree.program(
            "sleep",
            "[ ! -d @/proc/100 ] || { grep -q rollbook.io/restarted @\(path) && /usr/bin/mv @/proc/100 @/proc/200; }"
        )
        for _ in 1...2 {
            if FileManager.default.fileExists(atPath: tree.root + "/proc/200") {
                try FileManager.default.moveItem(atPath: tree.root + "/proc/200", toPath: tree.root + "/proc/100")
            }
            let answer = try await tree.run(StaticPodRestart.command(component, in: tree.root + "/etc/kubernetes"))
            #expect(answer.exitCode == 0, "\(answer)")
            let text = try String(contentsOfFile: tree.root + path, encoding: .utf8)
            let lines = text.split(separator: "\n", omittingEmptySubsequences: false).map(String.init)
            let marks = lines.filter { $0.hasPrefix("    rollbook.io/restarted: \"") }
            #expect(marks.count == 1)
            #expect(lines.filter { !marks.contains($0) }.joined(separator: "\n") == manifest)
        }
        let absent = try await tree.run(StaticPodRestart.command("kube-scheduler", in: tree.root + "/etc/kubernetes"))
        #expect(absent.exitCode == 1 && String(decoding: absent.errorOutput, as: UTF8.self).hasPrefix("there is no "))
    }
}
