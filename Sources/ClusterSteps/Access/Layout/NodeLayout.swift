import ClusterModel
import RunEngine

/// How one host's part of the cluster is installed; `ClusterLayout` combines these.
struct NodeLayout: ChangingFact {
    static let name = "node.layout"

    let command: RemoteCommand

    init(_ paths: ClusterPaths) { command = RemoteCommand(Script.nodeLayout, [paths.kubernetes, paths.pki]) }

    /// How a part of the control plane is started.
    enum Form: String, Codable, Sendable, Hashable {
        case staticPod = "static-pod"
        case unit
    }

    struct Kubelet: Codable, Sendable, Hashable {
        /// The binary that its unit starts.
        let program: String
        let isPackaged: Bool
        /// A binary that no package owns, and not a script.
        let isPlainBinary: Bool
        /// The files of its unit and of its environment.
        let flagFiles: [String]
        /// Its configuration file, then the drop-ins.
        let configuration: [String]
        /// The URL at which it knows the API.
        let server: String
    }

    struct KubeVIP: Codable, Sendable, Hashable {
        /// An IP address or a DNS name.
        let address: String
        let port: Int?
    }

    struct Value: Codable, Sendable, Hashable {
        let apiServer: Form?
        let etcd: Form?
        /// The URLs of the API server's `--etcd-servers`.
        let etcdServers: [String]
        /// The API server keeps some resources, usually events, in another etcd.
        let hasSecondEtcd: Bool
        /// The unit of etcd starts a script or another program, usually to run a container.
        let hasEtcdContainer: Bool
        let encrypts: Bool
        /// Nil if the host has no CA at all.
        let hasCAKey: Bool?
        /// Nil if the host has not joined a cluster.
        let kubelet: Kubelet?
        let hasContainerdPackage: Bool
        /// The URL in admin.conf, and what its name resolves to.
        let endpoint: String?
        let endpointAddresses: [String]
        let kubeVIP: KubeVIP?
        let networkPlugin: String?
        let runsKubeProxy: Bool
        let installer: Installer?
        /// `k3s`, `rke2`, `k0s` or `microk8s`, if the host has its folder.
        let otherDistribution: String?
    }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        let output = try SectionedOutput(complete: answer)
        let (pods, units) = (try output.lines("static-pods"), try output.lines("units"))
        func form(of program: String) -> Form? {
            // Debian's package starts a unit of etcd on hosts that only wanted etcdctl, so the static pod counts first.
            pods.contains(program) ? .staticPod : units.contains(program) ? .unit : nil
        }
        let flags = try output.lines("api-server")
        func values(of flag: String) -> [String] {
            flags.filter { $0.hasPrefix("--\(flag)=") }.flatMap { $0.dropFirst(flag.count + 3).split(separator: ",") }
                .map(String.init)
        }
        let (authority, packages) = (try output.lines("ca"), try output.lines("packages"))
        let kubelet = try Self.kubelet(in: output, isPackaged: packages.contains("kubelet"))
        return Value(
            apiServer: form(of: "kube-apiserver"),
            etcd: form(of: "etcd"),
            etcdServers: values(of: "etcd-servers"),
            hasSecondEtcd: !values(of: "etcd-servers-overrides").isEmpty,
            hasEtcdContainer: try !output.lines("etcd-container").isEmpty,
            encrypts: !values(of: "encryption-provider-config").isEmpty,
            hasCAKey: authority.isEmpty ? nil : authority.contains { $0.hasSuffix(".key") },
            kubelet: kubelet,
            hasContainerdPackage: packages.contains { $0.hasPrefix("containerd") },
            endpoint: try output.lines("endpoint").first,
            endpointAddresses: try output.lines("endpoint-addresses"),
            kubeVIP: try output.rows("kube-vip").first { $0.count == 2 }.map {
                KubeVIP(address: $0[0], port: Int($0[1]))
            },
            networkPlugin: try output.lines("network").first,
            runsKubeProxy: try !output.lines("kube-proxy").isEmpty,
            installer: Installer(of: kubelet, hasFilesOfKubeKey: try !output.lines("kubekey").isEmpty),
            otherDistribution: try output.lines("distribution").first?.split(separator: "/").last.map(String.init)
        )
    }

    private static func kubelet(in output: SectionedOutput, isPackaged: Bool) throws -> Kubelet? {
        guard let server = try output.lines("kubelet-server").first else { return nil }
        return Kubelet(
            program: try output.line("kubelet"),
            isPackaged: isPackaged,
            isPlainBinary: try !output.lines("plain-kubelet").isEmpty,
            flagFiles: try output.lines("kubelet-sources"),
            configuration: try output.lines("kubelet-configuration"),
            server: server
        )
    }
}

extension Installer {
    /// Files outlive the cluster that they were written for, so the way the kubelet is started must fit too.
    ///
    /// Sources: Kubespray's role `kubernetes/node`; KubeKey's `init_script.go` and `kubelet_service.go`.
    fileprivate init?(of kubelet: NodeLayout.Kubelet?, hasFilesOfKubeKey: Bool) {
        guard let kubelet else { return nil }
        let hasOwnFlags = kubelet.flagFiles.contains { $0.hasSuffix("/kubelet.env") }
        let hasOwnConfiguration = kubelet.configuration.first?.hasSuffix("/kubelet-config.yaml") == true
        if hasOwnFlags, hasOwnConfiguration {
            self = .kubespray
        } else if hasFilesOfKubeKey, kubelet.program.hasSuffix("/usr/local/bin/kubelet") {
            self = .kubeKey
        } else {
            return nil
        }
    }
}
