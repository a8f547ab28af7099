import Foundation
import Testing

/// These need `lab up --external-etcd`, and the first makes the cluster for the others.
extension LabSuite.TourTests {
    @Test("cluster-create: empty hosts become a cluster that runs the lab's applications")
    func created() async throws {
        try await NewCluster().makeHostsBare()
        // The oldest etcd gives `etcdUpgrade` work.
        let oldest = "etcdImageTag=\(try #require(Lab.etcdVersions.first))-0"
        try await run(
            NewCluster.creation().map { $0.hasPrefix("etcdImageTag=") ? oldest : $0 },
            saying: "backup verified"
        )
        try await lab.heal()
        try await expectWorkingCluster()
    }

    @Test("etcd-ca-rotate: no member accepts a certificate of the old CA")
    func etcdCA() async throws {
        try await lab.shell("etcd1", "cp /etc/kubernetes/pki/etcd/healthcheck-client.* /run/")
        let request = "curl -sk -m 5 --cert /run/healthcheck-client.crt --key /run/healthcheck-client.key"
        let withOldKey = "for n in 41 42 43; do \(request) https://10.77.0.$n:2379/version || :; done"
        #expect(try await lab.shell("etcd1", withOldKey).ranges(of: "etcdserver").count == 3)
        try await runUnnoticed(["etcd-ca-rotate"])
        #expect(try await lab.shell("etcd1", withOldKey) == "")
        try await drill.expectWhole()
    }

    @Test("etcd-host-replace, etcd-endpoints: a reinstalled host is a member again, and every API server uses it")
    func etcdHost() async throws {
        let members = Set(try await drill.memberIDs().values)
        try await lab.run("reinstall", "--bare", "etcd2")
        try await waitUntilClientsAvoid("etcd2")
        try await runUnnoticed(["etcd-host-replace", "host=etcd2"])
        try await expectOneNewVoter(besides: members)

        let url = "https://10.77.0.42:2379"
        let forget = """
            manifest=/etc/kubernetes/manifests/kube-apiserver.yaml
            sed 's|\(url),||' $manifest >/etc/kubernetes/new; mv /etc/kubernetes/new $manifest
            timeout 90 sh -c 'while pgrep -ax kube-apiserver | grep -q \(url); do sleep 1; done'
            timeout 90 sh -c 'until curl -skf https://127.0.0.1:6443/readyz; do sleep 1; done'
            """
        try await lab.shell("master2", forget)
        try await runUnnoticed(["etcd-endpoints"])
        for command in try await outputs(of: "pgrep -ax kube-apiserver") { #expect(command.contains(url)) }
    }
}
