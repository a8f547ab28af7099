import ClusterModel
import RunEngine

/// `preflight.versions`: kubelet, kubeadm, kubectl, apiservers, etcd and the runtime are compatible, on one host and across hosts.
///
/// Source of the skews: kubernetes.io "Version skew policy"; kubeadm's `KubeletVersion` and `ExternalEtcdVersion`.
struct CheckVersions: PreflightCheck {
    static let name = "versions"
    static let title = "Versions"
    static let summary = "Compatible versions, on a host and across hosts"
    static let isLasting = true

    func facts(on target: StepTarget) -> [FactRequest] {
        guard let host = target.host, concerns(host, in: target.cluster) else { return [] }
        return [FactRequest(InstalledVersions(target.cluster.paths), on: host.name)]
    }

    func sharedFacts(in cluster: Cluster) -> [FactRequest] {
        Self.asked(cluster).map { FactRequest(InstalledVersions(cluster.paths), on: $0.name) }
    }

    /// The hosts that every other one is compared with: those with an API server or an etcd member.
    private static func asked(_ cluster: Cluster) -> [Host] {
        cluster.hosts(named: (cluster.hosts(in: .master) + cluster.hosts(in: .etcd)).map(\.name))
    }

    func assess(_ facts: any FactReader, on host: Host) async throws -> Assessment {
        let cluster = facts.cluster
        let own = try await facts.read(InstalledVersions(cluster.paths), on: host.name)
        let all = await SharedReading(facts, of: Self.asked(cluster)) { _ in InstalledVersions(cluster.paths) }
        let servers = all.known.compactMap { item in
            item.value.apiserver.map { Server(host: item.host.name, version: $0) }
        }
        var verdict = Verdict()
        Self.kubernetes(own, host, servers, &verdict)
        if cluster.etcdHosts.contains(where: { $0.name == host.name }), let version = own.etcd {
            let members = all.known.filter { item in cluster.etcdHosts.contains { $0.name == item.host.name } }
                .compactMap { item in item.value.etcd.map { Server(host: item.host.name, version: $0) } }
            Self.etcd(version, cluster.topology, members, servers.map(\.version.minor).max(), &verdict)
        }
        if let version = own.containerd {
            Self.containerd(
                version,
                (servers.map(\.version) + [own.kubelet].compactMap { $0 }).map(\.minor).max(),
                &verdict
            )
        }
        if let finding = ManifestCopy.finding(own.copies) {
            let remedy = ManifestCopy.remedy(own.copies, in: cluster.paths.kubernetes)
            if own.copies?.contains(where: \.isHarmful) == true {
                verdict.failures.append((finding, remedy))
            } else {
                verdict.notes.append("\(finding): \(remedy)")
            }
        }
        if !own.unclear.isEmpty {
            let why = own.slow.map { ": \($0.joined(separator: ", "))" } ?? ""
            verdict.notes.append("no version can be read of \(own.unclear.joined(separator: ", "))\(why)")
        }
        let remark = all.remark
        if let first = verdict.failures.first {
            return .fail(verdict.failures.map(\.finding).joined(separator: "; ") + remark, remedy: first.remedy)
        }
        guard verdict.notes.isEmpty else {
            return .warn(
                verdict.notes.joined(separator: "; ") + remark,
                remedy: own.slow == nil ? nil : TimeoutFactor.advice
            )
        }
        let said = own.said
        return .ok((said.isEmpty ? "no Kubernetes binaries are installed yet" : said) + remark)
    }

    /// One apiserver or one member of etcd.
    struct Server {
        let host: HostName
        let version: ProgramVersion
    }

    private struct Verdict {
        var failures: [(finding: String, remedy: String?)] = []
        var notes: [String] = []
    }

    private static func list(_ servers: [Server]) -> String {
        servers.map { "\($0.host) \($0.version)" }.joined(separator: ", ")
    }

    private static func kubernetes(
        _ own: InstalledVersions.Value,
        _ host: Host,
        _ servers: [Server],
        _ verdict: inout Verdict
    ) {
        if let kubelet = own.kubelet, let kubeadm = own.kubeadm, kubelet.minor > kubeadm.minor {
            verdict.failures.append(
                ("kubelet \(kubelet) is newer than kubeadm \(kubeadm)", "install kubeadm of 1.\(kubelet.minor) first")
            )
        }
        guard let newest = servers.map(\.version).max(), let oldest = servers.map(\.version).min() else { return }
        if own.apiserver != nil, newest.minor - oldest.minor > 1 {
            verdict.failures.append(
                (
                    "apiservers are \(newest.minor - oldest.minor) minors apart, one is allowed: \(list(servers))",
                    "finish the upgrade to 1.\(oldest.minor + 1) on the masters that are behind"
                )
            )
        }
        if let kubelet = own.kubelet {
            let behind = SkewRules.allowedLag(ofKubelet: kubelet)
            if kubelet.minor > oldest.minor {
                verdict.failures.append(
                    (
                        "kubelet \(kubelet) is newer than an apiserver: \(list(servers))",
                        "upgrade the apiservers to 1.\(kubelet.minor), or install kubelet 1.\(oldest.minor) again"
                    )
                )
            } else if newest.minor - kubelet.minor > behind {
                verdict.failures.append(
                    (
                        "kubelet \(kubelet) is \(newest.minor - kubelet.minor) minors behind apiserver \(newest), "
                            + "\(behind) are allowed",
                        "upgrade the kubelet of \(host.name) to 1.\(newest.minor - behind) or later"
                    )
                )
            }
        }
        if let kubeadm = own.kubeadm {
            // In the middle of an upgrade a master's kubeadm belongs to its own apiserver.
            let base = own.apiserver ?? newest
            if kubeadm.minor > base.minor + 1 {
                verdict.failures.append(
                    (
                        "kubeadm \(kubeadm) is more than one minor ahead of apiserver \(base)",
                        "install kubeadm 1.\(base.minor) or 1.\(base.minor + 1)"
                    )
                )
            } else if kubeadm.minor < base.minor {
                let finding = "kubeadm \(kubeadm) is older than apiserver \(base)"
                if own.apiserver == nil {
                    verdict.notes.append("\(finding): this host is not upgraded yet")
                } else {
                    verdict.failures.append((finding, "install kubeadm 1.\(base.minor)"))
                }
            }
        }
        if let kubectl = own.kubectl, kubectl.minor > oldest.minor + 1 || kubectl.minor < newest.minor - 1 {
            verdict.notes.append("kubectl \(kubectl) is more than one minor away from an apiserver: \(list(servers))")
        }
    }

    private static func etcd(
        _ version: ProgramVersion,
        _ topology: EtcdTopology,
        _ members: [Server],
        _ minor: Int?,
        _ verdict: inout Verdict
    ) {
        if SkewRules.corruptingEtcd.contains(version) {
            verdict.failures.append(
                (
                    "etcd \(version) may lose data silently after a crash (3.5.0 to 3.5.2)",
                    "upgrade etcd to 3.5.26 or later"
                )
            )
        }
        if Set(members.map(\.version.release)).count > 1 {
            verdict.notes.append("etcd members differ in minor version, an upgrade is unfinished: \(list(members))")
        }
        if topology == .external, version < SkewRules.leastExternalEtcd {
            verdict.notes.append(
                "etcd \(version) is older than \(SkewRules.leastExternalEtcd), which kubeadm's newest patches require of an external etcd"
            )
        }
        let next = EtcdRelease.v36
        let goesOn =
            members.contains { $0.version.minor >= next.minor } || (minor ?? 0) + 1 >= next.firstKubernetes ?? .max
        if goesOn, next.needsPatch(of: version), let least = next.leastBefore {
            verdict.notes.append(
                "etcd \(version) is older than \(least): going to \(next) from it may bring removed members back"
            )
        }
    }

    private static func containerd(_ version: ProgramVersion, _ minor: Int?, _ verdict: inout Verdict) {
        if version < SkewRules.leastContainerd {
            verdict.notes.append("containerd \(version) is older than \(SkewRules.leastContainerd), which has CRI v1")
        } else if let minor, minor >= KubernetesRelease.firstWarningOfContainerd, version < SkewRules.nextContainerd {
            let finding = "containerd \(version) is older than \(SkewRules.nextContainerd)"
            if minor >= KubernetesRelease.firstRefusingContainerd {
                verdict.failures.append(
                    (
                        "\(finding), which Kubernetes 1.\(minor) refuses",
                        SkewRules.wayToNextContainerd
                    )
                )
            } else {
                verdict.notes.append(
                    "\(finding): Kubernetes refuses it from 1.\(KubernetesRelease.firstRefusingContainerd) on"
                )
            }
        }
    }
}
