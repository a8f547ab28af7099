import ClusterModel
import Testing

@testable import BackupStore
@testable import ClusterSteps

/// What is inside `CannedRestore`'s backup: the files of a cluster's masters and load balancers, and a namespace.
struct CannedContents: BackupContents {
    let cluster: Cluster
    /// A path that no archive has.
    var lacking = ""
    /// Files of the masters, beside or in place of the usual ones.
    var further: [String: String] = [:]

    var summary = SnapshotSummary()

    func snapshot(of id: BackupID, below root: String, identity: String?) -> SnapshotSummary { summary }

    static let keys = """
        resources:
          - resources: [secrets]
            providers:
              - aescbc:
                  keys:
                    - name: key1
                      secret: canary00

        """

    static func object(_ resource: String, _ kind: String, _ json: String) throws -> ClusterObject {
        let name = String(resource.prefix { $0 != "." })
        let group = String(resource.dropFirst(name.count + 1))
        let value = try JSONValue(json: json)
        let isNamespaced = value["metadata", "namespace"] != nil
        return ClusterObject(
            value,
            of: ServedResource(
                group: group,
                version: "v1",
                name: name,
                isNamespaced: isNamespaced,
                kind: kind,
                isCustom: group == "example.com"
            )
        )
    }

    func objects(_ selection: ObjectSelection, in id: BackupID, identity: String?) throws -> [ClusterObject] {
        let namespace = try Self.object("namespaces", "Namespace", #"{"metadata":{"name":"shop"}}"#)
        let owned = #""ownerReferences":[{"kind":"Deployment","name":"web","controller":true}]"#
        return [
            try Self.object(
                "deployments.apps",
                "Deployment",
                #"{"metadata":{"name":"web","namespace":"shop"},"status":{"readyReplicas":2}}"#
            ),
            try Self.object(
                "replicasets.apps",
                "ReplicaSet",
                #"{"metadata":{"name":"web-1","namespace":"shop",\#(owned)}}"#
            ),
            try Self.object(
                "secrets",
                "Secret",
                #"{"metadata":{"name":"db","namespace":"shop"},"data":{"password":"Y2FuYXJ5"}}"#
            ),
            namespace,
        ]
    }

    private func texts(of host: Host, _ kind: StoredArchive.Kind) -> [String: String] {
        guard kind == .master else {
            return [
                "/etc/haproxy/haproxy.cfg": cluster.hosts(in: .master).map {
                    "  server \($0.name) \($0.clusterAddress):6443 check"
                }.asText
            ]
        }
        func pod(_ program: String, _ tag: String, _ flags: String...) -> (String, String) {
            let lines = ["spec:", "  containers:", "  - image: registry.example/k8s/\(program):\(tag)", "    command:"]
            return (
                "/etc/kubernetes/manifests/\(program).yaml", (lines + ([program] + flags).map { "    - \($0)" }).asText
            )
        }
        let (name, address) = (host.name, host.clusterAddress)
        let pods = [
            pod(
                "etcd",
                "3.5.16-0",
                "--name=\(name)",
                "--initial-advertise-peer-urls=https://\(address):2380",
                "--initial-cluster=\(name)=https://\(address):2380"
            ),
            pod(
                "kube-apiserver",
                "v1.31.14",
                "--advertise-address=\(address)",
                "--encryption-provider-config=/srv/keys.yaml"
            ),
            pod("kube-controller-manager", "v1.31.14"), pod("kube-scheduler", "v1.31.14"),
        ]
        let keys = ["ca.key", "front-proxy-ca.key", "etcd/ca.key", "sa.key"].map {
            ("/etc/kubernetes/pki/\($0)", "canary\n")
        }
        let others = [
            ("/etc/kubernetes/admin.conf", "    server: https://\(cluster.vip ?? address):6443\n"),
            ("/etc/kubernetes/kubelet.conf", "    server: https://\(address):6443\n"),
            ("/var/lib/kubelet/config.yaml", "clusterDomain: cluster.local\n"),
            ("/var/lib/kubelet/kubeadm-flags.env", "KUBELET_KUBEADM_ARGS=\"--node-ip=\(address)\"\n"),
            ("/var/lib/kubelet/pki/kubelet.key", "canary\n"), ("/usr/lib/systemd/system/kubelet.service", "[Unit]\n"),
            ("/etc/containerd/config.toml", "version = 2\n"), ("/srv/keys.yaml", Self.keys),
        ]
        return Dictionary(uniqueKeysWithValues: pods + keys + others).merging(further) { $1 }.filter {
            $0.key != lacking
        }
    }

    var archives: [StoredArchive] {
        let empty = FileDigest(of: [])
        let all =
            cluster.hosts(in: .master).map { ($0, StoredArchive.Kind.master) }
            + cluster.hosts(in: .loadBalancer).map { ($0, .loadBalancer) }
        return all.map { host, kind in
            StoredArchive(
                host: host.name,
                kind: kind,
                file: StoredFile(.archive(of: host.name), encryption: .none, plain: empty, stored: empty),
                entries: texts(of: host, kind).keys.sorted().map {
                    ArchiveEntry(path: "." + $0, type: .file, mode: 0o600, uid: 0, gid: 0, bytes: 1)
                }
            )
        }
    }

    func files(of archive: StoredArchive, in id: BackupID, identity: String?) throws -> [String: [UInt8]] {
        let host = try #require(cluster.hosts.first { $0.name == archive.host })
        return Dictionary(uniqueKeysWithValues: texts(of: host, archive.kind).map { ("." + $0, Array($1.utf8)) })
    }
}

extension SnapshotSummary {
    /// By its name in a case of `Fixtures/decisions`; nil is a snapshot whose Secrets have the backup's key.
    static func canned(_ name: String?) throws -> SnapshotSummary {
        let secrets = StoredResource(name: "secrets", group: "")
        var summary = SnapshotSummary(encryption: [secrets: [EncryptionPrefix(provider: "aescbc", name: "key1")]])
        switch name {
        case nil: break
        case "plain": summary.encryption[secrets] = [.plainText]
        case "alarm": summary.hasAlarms = true
        case "other-nodes": summary.nodes = ["master1": [], "master2": [], "master3": [], "worker1": [], "retired": []]
        default: throw OperatorMessage(.usage, "there is no snapshot \(name ?? "")")
        }
        return summary
    }
}
