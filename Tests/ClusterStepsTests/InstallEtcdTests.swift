import ClusterModel
import TestSupport
import Testing

@testable import ClusterSteps

@Suite("A new etcd host gets a peer's manifest")
struct InstallEtcdTests {
    private func adapted(with extra: String) throws -> String {
        let hosts = Cluster.sample().hosts(in: .master)
        let address = hosts[0].clusterAddress
        let manifest = """
            metadata:
              annotations:
                kubeadm.kubernetes.io/etcd.advertise-client-urls: https://\(address):2379
            spec:
              containers:
              - command:
                - etcd
                - --name=master1
                - --advertise-client-urls=https://\(address):2379
                - --listen-client-urls=https://127.0.0.1:2379,https://\(address):2379
                - --initial-advertise-peer-urls=https://\(address):2380
                - --peer-cert-file=/etc/kubernetes/pki/etcd/peer.crt
                - \(extra)
                image: etcd:3.6.8-0

            """
        return try InstallEtcd.manifest(manifest, of: hosts[0], for: hosts[1])
    }

    @Test("it has the host's own address in place of the peer's")
    func adapts() throws {
        let hosts = Cluster.sample().hosts(in: .master)
        let text = try adapted(with: "--cert-file=/etc/kubernetes/pki/etcd/server.crt")
        #expect(text.contains("--listen-client-urls=https://127.0.0.1:2379,https://\(hosts[1].clusterAddress):2379"))
        #expect(!text.contains("//\(hosts[0].clusterAddress):"))
    }

    @Test(
        "a flag that only fits the peer is refused",
        arguments: [
            "--peer-client-cert-file=/etc/kubernetes/pki/etcd/peer.crt", "--cert-file=/etc/ssl/etcd/member.pem",
            "--listen-metrics-urls=http://192.0.2.7:2381", "--force-new-cluster=true", "--force-new-cluster",
        ]
    )
    func refuses(flag: String) throws {
        let refusal = #expect(throws: OperatorMessage.self) { try adapted(with: flag) }
        #expect(refusal?.event.contains("has a \(flag.prefix { $0 != "=" }) that") == true)
    }
}
