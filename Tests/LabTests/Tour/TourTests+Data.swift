import Foundation
import Testing

extension LabSuite.TourTests {
    @Test("etcd-upgrade: the same members run the newest version")
    func etcdUpgrade() async throws {
        let members = try await drill.memberIDs()
        for version in drill.upgradeRoute {
            try await runUnnoticed(["etcd-upgrade"] + drill.offer(version))
            #expect(try await drill.versions() == [version, version, version])
            try await controller.expectIdle("etcd-upgrade", "version=\(version)")
        }
        #expect(try await drill.memberIDs() == members)
    }

    @Test("nightly-backup, restore-rehearsal, objects-restore: a deleted object comes back")
    func objects() async throws {
        let word = try await writeNote()
        try await runUnnoticed(["nightly-backup"])
        let backup = try #require(try await controller.backups().backups.first).id
        for member in drill.members {
            let search = "gzip -dc \(controller.sets)/\(backup)/etcd/\(member).db.gz | grep -c \(word)"
            #expect(try await controller.bash(search).code == 0, "\(member)")
        }

        try await lab.kubectl("delete configmap note")
        let members = try await drill.memberIDs()
        try await runUnnoticed(["restore-rehearsal"], saying: "backup \(backup) can be restored")
        #expect(try await drill.memberIDs() == members)
        #expect(try await note() == "")

        try await runUnnoticed(["objects-restore", "namespace=default"])
        #expect(try await note() == word)
    }

    @Test("etcd-maintenance: each member's file shrinks")
    func defragmentation() async throws {
        let ballast = String(repeating: "x", count: 120_000)
        for _ in 1...20 { _ = try await drill.etcdctl("put", "/lab/ballast", ballast) }
        _ = try await drill.etcdctl("del", "/lab/ballast")
        _ = try await drill.etcdctl("compact", "--physical", "\(try await drill.revision)")
        let before = try await databaseSizes()
        try await runUnnoticed(["etcd-maintenance", "gain=0", "share=0"])
        let after = try await databaseSizes()
        #expect(after.count == 3 && zip(after, before).allSatisfy(<), "\(before) to \(after)")
    }

    @Test("etcd-member-replace: a live member gets a new id, and its Node stays Ready")
    func member() async throws {
        let readySince = #"get node master2 -o jsonpath={.status.conditions[?(@.type=="Ready")].lastTransitionTime}"#
        let (members, since) = (Set(try await drill.memberIDs().values), try await lab.kubectl(readySince))
        try await runUnnoticed(
            ["etcd-member-replace", "host=\(drill.members[1])", "reason=bad-disk"],
            saying: Self.recovered
        )
        try await expectOneNewVoter(besides: members)
        #expect(try await lab.kubectl(readySince) == since)
        try await expectWorkingCluster()
    }

    @Test("etcd-member-remove: a host without power leaves etcd, and joins again when it is back")
    func lostMember() async throws {
        let (host, members) = (drill.members[1], Set(try await drill.memberIDs().values))
        try await lab.run("fault", "power", "off", host)
        try await waitUntilClientsAvoid(host)
        try await drill.writing(through: drill.members.filter { $0 != host }, fromPod: true) {
            try await run(["etcd-member-remove", "host=\(host)"])
        }
        // Kubespray's names differ from those of the hosts, but for the number.
        #expect(try await drill.memberIDs().keys.map { $0.suffix(1) }.sorted() == ["1", "3"])

        try await lab.run("fault", "power", "on", host)
        try await lab.shell(
            host,
            "timeout 90 sh -c 'until systemctl is-active -q \(Lab.topology == .stacked ? "kubelet" : "ssh"); do sleep 1; done'"
        )
        try await run(["etcd-member-replace", "host=\(host)", "reason=dead"], saying: Self.recovered)
        try await expectOneNewVoter(besides: members)
        try await expectWorkingCluster()
    }

    @Test("etcd-save-member, etcd-restore: one member's data replaces what all have lost")
    func restore() async throws {
        let word = try await writeNote()
        try await runUnnoticed(["etcd-save-member", "host=\(drill.members[1])"])
        let backup = try #require(try await controller.backups().backups.first).id
        try await lab.kubectl("delete configmap note")
        for member in drill.members {
            try await lab.shell(member, EtcdDrill.destroy.replacing("@DATA@", with: drill.topology.data))
        }
        try await run(["etcd-restore", "backup=\(backup)", "confirm=lab"], saying: Self.recovered)
        #expect(try await note() == word)
        try await expectWorkingCluster()
        // It waits for DNS, a Service and the webhook.
        try await lab.heal()
    }

    /// Puts a new word into the ConfigMap `note`, and returns it.
    func writeNote() async throws -> String {
        let word = UUID().uuidString
        try await lab.kubectl("delete configmap note --ignore-not-found")
        try await lab.kubectl("create configmap note --from-literal=word=\(word)")
        return word
    }

    func note() async throws -> String {
        try await lab.kubectl("get configmap note --ignore-not-found -o jsonpath={.data.word}")
    }

    func expectOneNewVoter(besides earlier: Set<String>) async throws {
        let now = Set(try await drill.memberIDs().values)
        #expect(now.count == 3 && now.subtracting(earlier).count == 1, "\(earlier) to \(now)")
        #expect(!now.contains { $0.hasSuffix("learner") })
        _ = try await drill.etcdctl("endpoint", "health")
    }

    /// The requests that fail because of a lost host are not the runbook's.
    func waitUntilClientsAvoid(_ host: String) async throws {
        // An API server notices a dead etcd host within 40 s, by its keepalive.
        if !Lab.hasEtcdPods { try await Task.sleep(for: .seconds(45)) }
        guard UpgradeDrill.masters.contains(host) else { return }
        if Lab.hasKubeVIP {
            try await lab.shell(
                "master1",
                "timeout 60 sh -c 'until curl -skf -m 1 https://10.77.0.100:6443/readyz; do sleep 1; done'"
            )
        } else {
            try await UpgradeDrill.waitForMasters(outOfService: [host])
        }
        let addresses =
            "kubectl --kubeconfig /etc/kubernetes/admin.conf get endpointslice kubernetes -o jsonpath={..addresses[0]}"
        try await lab.shell(
            "master1",
            #"timeout 90 sh -c 'until [ "$($0 | wc -w)" = 2 ]; do sleep 1; done' "$1""#,
            addresses
        )
        // The watches of kube-proxy may have gone through that master, and end after 45 s.
        try await lab.shell(
            "worker2",
            "timeout 90 sh -c 'while iptables-save | grep -q 10.77.0.12:6443; do sleep 1; done'"
        )
    }

    private func databaseSizes() async throws -> [Int] {
        try await drill.etcdctl("endpoint", "status", "-w", "json").matches(of: /"dbSize":(\d+)/).compactMap {
            Int($0.1)
        }
    }
}
