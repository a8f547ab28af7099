import ClusterModel
import Manifests
import RunEngine
import TestSupport

@testable import ClusterSteps

/// The situation in which a shipped runbook has its whole job to do, as far as a plan can see it.
struct PlanScene: Sendable {
    let runbook: String
    let cluster: Cluster

    init(runbook: String, cluster: Cluster) {
        self.runbook = runbook
        self.cluster =
            ["etcd-ca-rotate", "etcd-endpoints", "etcd-host-replace"].contains(runbook)
            ? cluster.withExternalEtcd : cluster
    }

    private var lastMaster: String { cluster.hosts(in: .master).last?.name.text ?? "" }
    private var lastWorker: String { cluster.hosts(in: .worker).last?.name.text ?? "" }
    private var secondMember: String { cluster.etcdHosts.dropFirst().first?.name.text ?? "" }

    var inputs: [String: String] {
        switch runbook {
        case "certificates-install", "certificates-request": ["folder": "requests"]
        case "cluster-create": ["version": "1.31.14"]
        case "control-plane-rebuild": ["backup": CannedRestore.id]
        case "objects-restore": ["namespace": "shop", "backup": CannedRestore.id]
        case "control-plane-settings": ["file": "everything.yaml"]
        case "etcd-host-replace": ["host": secondMember]
        case "master-replace": ["host": lastMaster]
        case "node-remove": ["host": lastMaster]
        default: ShippedRunbookCase.inputs(of: runbook, member: secondMember)
        }
    }

    private func isBare(_ host: Host) -> Bool {
        switch runbook {
        case "cluster-create": true
        case "control-plane-rebuild": host.has(.master)
        case "etcd-host-replace": host.name.text == secondMember
        case "master-replace": host.name.text == lastMaster
        case "node-join": host.name.text == lastWorker
        default: false
        }
    }

    /// Makes the trial's hosts answer as in this situation.
    func set(_ trial: EngineTrial) {
        let etcd = SimulatedEtcd(cluster)
        for host in cluster.hosts {
            let name = host.name.text
            if host.has(.master) { trial.answer(CertificateAuthority(pki: cluster.paths.pki), with: "a-ca", on: name) }
            for kind in CollectableFiles.Kind.allCases where host.role != .worker {
                let files = host.role == .master ? "control-plane" : "path-with-space"
                trial.answer(CollectableFiles(kind: kind, paths: cluster.paths), with: files, on: name)
            }
            trial.answerAsPlanned(host)
            for (command, text) in differences(on: host) {
                trial.hosts[name].answers[command] = CommandResult(text: text)
            }
            trial.hosts[name].responder = { simulated, script, arguments in
                if let text = answer(script, arguments, on: host) { return CommandResult(text: text) }
                if host.has(.loadBalancer) {
                    return ShippedHosts.balancerFiles(&simulated, script, arguments)
                        ?? (host.has(.etcd) ? etcd.answer(name, script, arguments) : nil)
                }
                return host.has(.master) || host.has(.etcd) ? etcd.answer(name, script, arguments) : nil
            }
        }
        if runbook == "etcd-member-remove" { trial.hosts[secondMember].isUp = false }
    }

    /// Where a host differs from one that is in order.
    private func differences(on host: Host) -> [RemoteCommand: String] {
        if isBare(host) {
            let recorded = Fixtures.planned(HostAddresses.name, about: host, in: cluster).text
            let own = recorded.replacing(/[0-9]+(\.[0-9]+){3}\//, with: "\(host.clusterAddress)/")
            if host.has(.master) || host.has(.etcd) { return [HostAddresses(cluster.paths).command: own] }
        }
        switch runbook {
        case "ca-rotate-finish": return [RotationState(cluster.paths).command: "[phase]\nissue\n[end]\n"]
        case "certificates-recover":
            let recorded = Fixtures.planned(HostClock.name, about: host, in: cluster).text
            return [
                HostClock().command: recorded.replacing(/\[clock\]\n\d+/, with: "[clock]\n\(TestTime().now.seconds)")
            ]
        case "encryption-rotate":
            let file = ["/etc/kubernetes/enc/encryption.yaml": Self.encryption]
            return [EncryptionConfiguration.fact(cluster.paths).command: FileTexts.packed(file)]
        case "node-join":
            let before = Cluster(id: cluster.id, vip: cluster.vip, hosts: cluster.hosts.filter { !isBare($0) })
            let nodes = Fixtures.planned(ClusterNodes.name, about: host, in: before).text
            return [ClusterNodes(KubernetesAPI(on: host, in: cluster)).command: nodes]
        default: return [:]
        }
    }

    private func answer(_ script: String, _ arguments: [String], on host: Host) -> String? {
        switch script {
        case "\(Script.nodeTraces)":
            "[files]\n\(isBare(host) ? "" : "/etc/kubernetes/kubelet.conf\n")[claim]\n[end]\n"
        case "\(Script.endpointAnswers)", "\(Script.lostHosts)": ""
        case "\(Script.liveObjects)":
            arguments.dropFirst(4).map { $0.hasSuffix("/shop") ? "absent" : #"found {"items":[]}"# }.asText + "end\n"
        case "\(Script.rememberedNode)": Self.remembered(host)
        case "\(Script.kubeletFlags)": Fixtures.answer(KubeletFlags.name, "debian-12-worker").text
        case "\(Script.clusterPods)": Fixtures.planned(ClusterPods.name, about: host, in: cluster).text
        case "\(Script.containerdPackage)": Fixtures.answer(ContainerdPackage.name, "debian-12-worker").text
        case "\(Script.validateConfiguration)": "[objection]\n[end]\n"
        case "\(Script.vipBeforeCreation)": Fixtures.answer(VIPBeforeCreation.name, "debian-12-worker").text
        case "\(Script.endpointAddress)" where isBare(host): ""
        case "\(Script.fileDigests)" where isBare(host): "[digests]\n[end]\n"
        case "\(Script.etcdInstallation)" where isBare(host) && host.role == .etcd:
            Fixtures.answer(EtcdInstallation.name, "nothing-installed").text
        case "\(Script.packFiles)" where cluster.topology == .external:
            FileTexts.packed(Self.manifests(at: arguments).mapValues { ofExternalEtcd($0, on: host) })
        case "\(Script.firewalldReload)": Fixtures.answer(FirewalldReload.name, "all-saved").text
        case "\(Script.runtimeClients)": "[clients]\nctr\n[end]\n"
        case "\(Script.pkiState)": certificates(of: host)
        case "\(Script.certificateIssuer)": issuer(host)
        case "\(Script.signedCertificates)": "[new]\n\(arguments[2])\n[end]\n"
        case "\(Script.clusterStragglers)", "\(Script.hostStragglers)": "end\n"
        case "\(Script.localVolumes)": "end\n"
        case "\(Script.packFiles)": FileTexts.packed(Self.manifests(at: arguments))
        case "\(Script.pendingPatches)": "[packages]\nopenssl 3.0.19-1\n[security]\nyes\n[actors]\n[end]\n"
        case "\(Script.rebootNeed)": "[reasons]\n/run/reboot-required exists\n[end]\n"
        case "\(Script.balancerFiles)" where runbook != "load-balancers-configure": balancerFiles(arguments)
        default: SimulatedSettings.answer(script, arguments, isMaster: host.has(.master))
        }
    }

    /// A recorded manifest, with the host's own address in etcd's.
    private func ofExternalEtcd(_ manifest: String, on host: Host) -> String {
        guard host.role == .etcd else { return manifest }
        return manifest.replacing(/\/\/(?!127)[0-9.]+:23/, with: "//\(host.clusterAddress):23")
    }

    /// The node had 1.30.9 before its last upgrade.
    private static func remembered(_ host: Host) -> String {
        let packages = ["kubeadm", "kubelet", "kubectl"].map { "\($0) 1.30.9-1.1" }
        let manifests = UpgradeImages.controlPlane.map {
            "\($0) other registry.k8s.io/\($0):v1.30.9 registry.k8s.io/\($0):v1.31.14"
        }
        return "[runs]\n\(CannedRestore.id)\n[packages]\n\(packages.asText)[files]\n/var/lib/kubelet/config.yaml\n"
            + "[manifests]\n\(host.has(.master) ? manifests.asText : "")[end]\n"
    }

    /// For `certificates-recover`, everything ended in 2025.
    private func certificates(of host: Host) -> String {
        let end = runbook == "certificates-recover" ? 1_750_000_000 : 2_000_000_000
        var names = host.has(.master) ? ["ca", "apiserver", "admin.conf", "kubelet"] : ["ca", "kubelet"]
        if host.role == .etcd { names = ["etcd/ca"] }
        let rows = names.map { "\($0) ca sound 1700000000 \(end) /etc/kubernetes/pki/\($0).crt" }
        let vip = cluster.vip ?? ""
        return "[certificates]\n\(rows.asText)[intermediate]\n[node]\n\(host.name)\n[names]\n\(vip)\n"
            + "[endpoint]\n\(vip)\n[pending]\n[end]\n"
    }

    private func issuer(_ host: Host) -> String {
        "[kubeadm]\nv1.31.14\n[node]\n\(host.name)\n[address]\n\(host.clusterAddress)\n[port]\n6443\n"
            + "[endpoint]\napi.example:6443\n[services]\n10.96.0.0/12\n[domain]\ncluster.local\n[etcd]\n"
            + "[authority]\nrsaEncryption 2048 1700000000 2015360300\n"
            + "[leaf]\nrsaEncryption 2048 1700000000 1731536300\n[end]\n"
    }

    /// A HAProxy written by hand; a master that is to be replaced is listed at an address of its own.
    private func balancerFiles(_ arguments: [String]) -> String {
        guard arguments[0] == "haproxy", runbook != "cluster-create" else { return "" }
        let servers = cluster.hosts(in: .master).map { master in
            "  server \(master.name) \(isBare(master) ? "192.0.2.9" : master.clusterAddress):6443 check"
        }
        return FileTexts.packed([arguments[1]: "listen api\n  bind *:\(cluster.loadBalancerPort)\n" + servers.asText])
    }

    private static func manifests(at paths: [String]) -> [String: String] {
        paths.reduce(into: [:]) { texts, path in
            let recorded = path == "/var/lib/kubelet/config.yaml" ? "kubeadm/1.33.4/config.yaml" : "shell" + path
            texts[path] = Fixtures.bytes(recorded).map { String(decoding: $0, as: UTF8.self) }
            if path == "/srv/keys.yaml" { texts[path] = CannedContents.keys }
        }
    }

    private static let encryption = """
        apiVersion: apiserver.config.k8s.io/v1
        kind: EncryptionConfiguration
        resources:
          - resources: [secrets]
            providers:
              - identity: {}

        """
}

/// The files that the scenes' inputs name on the controller.
struct PlanSceneFiles: RunbookFiles, SettingsFiles {
    func path(of name: String, namedIn runbook: SourceLocation) -> String { "/srv/ops/" + name }

    func exists(_ path: String) -> Bool { (try? read(path)) != nil }

    func read(_ path: String) throws -> [UInt8] {
        if path.hasSuffix("/kube-flannel.yml") {
            return Array("apiVersion: apps/v1\nkind: DaemonSet\nimage: ghcr.io/flannel-io/flannel:v0.26.1\n".utf8)
        }
        if path.hasPrefix("/srv/ops/networks/"), let bytes = Fixtures.bytes(path.replacing("/srv/ops/", with: "")) {
            return bytes
        }
        if path.hasPrefix("/srv/ops/unsigned/"), path.hasSuffix(".csr") { return [] }
        let isSigned =
            path.hasPrefix("/srv/ops/requests/")
            && ["/ca/apiserver.crt", "/ca/kubelet.crt"].contains(where: path.hasSuffix)
        guard isSigned, let signed = Fixtures.bytes("shell/etc/kubernetes/pki/ca.crt") else {
            throw OperatorMessage(.invalidInput, at: path, "there is no such file")
        }
        return signed
    }

    func settings(at path: String) throws -> ControlPlaneSettings {
        let flags = [
            "/srv/ops/no-anonymous.yaml": "anonymous-auth: false",
            "/srv/ops/issuer.yaml": "service-account-issuer: 'https://id.example'",
        ]
        let others = [
            "/srv/ops/everything.yaml": "kubelet: { set: { maxPods: 250 } }\nkubeProxy: { set: { mode: nftables } }",
            "/srv/ops/as-it-is.yaml": "kubelet: { set: { maxPods: 200 } }\nkubeProxy: { set: { mode: ipvs } }",
            "/srv/ops/threshold.yaml": "kubelet: { set: { evictionHard: { memory.available: 1Gi } } }",
            "/srv/ops/reserved.yaml": "kubelet: { set: { kubeReserved: { memory: 1Gi } } }",
            "/srv/ops/serving.yaml": "kubelet: { set: { serverTLSBootstrap: true } }",
            "/srv/ops/policy.yaml": "kubelet: { set: { cpuManagerPolicy: static } }",
            "/srv/ops/iptables.yaml": "kubeProxy: { remove: [mode] }",
        ]
        let text = "format: 1\napiServer:\n  flags: { \(flags[path] ?? "profiling: false") }\n\(others[path] ?? "")\n"
        return try SettingsLoader.load(Array(text.utf8), path: path)
    }
}

extension Cluster {
    /// The same with three more hosts for etcd, at 10.0.4.1 and on.
    var withExternalEtcd: Cluster {
        guard topology == .stacked else { return self }
        let members = (1...3).compactMap { number in
            HostName("etcd\(number)").map { name in
                var ssh = hosts[0].ssh
                ssh.address = "10.0.4.\(number)"
                return Host(name: name, role: .etcd, ssh: ssh)
            }
        }
        return Cluster(id: id, topology: .external, vip: vip, networks: networks, hosts: hosts + members)
    }
}
