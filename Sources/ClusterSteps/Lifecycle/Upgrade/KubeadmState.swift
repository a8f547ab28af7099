import ClusterModel
import RunEngine

/// What kubeadm has done on a host, and what an interrupted upgrade left of it.
///
/// Sources: the images in the manifests; `/etc/kubernetes/tmp`, where kubeadm prepares manifests and keeps what it replaced; the
/// time of the kubelet's configuration, which an upgrade writes last; and the time at which the kubeadm binary was installed (its
/// inode's change time, because its modification time comes from the package).
struct KubeadmState: Fact {
    static let name = "kubeadm.state"
    static let components = ["etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler"]
    private let kubernetes: String
    private let data: String

    /// The plan's target version; if it is set, the plan relies only on that version being reachable, however far its own attempts got.
    private let wanted: KubernetesVersion?

    init(paths: ClusterPaths, toward wanted: KubernetesVersion? = nil) {
        kubernetes = paths.kubernetes
        data = paths.etcdData
        self.wanted = wanted
    }

    struct Value: Codable, Sendable, Hashable {
        /// Images of the manifests that are in place, by component.
        let images: [String: String]
        /// Components whose manifest is not in place but in a backup that kubeadm made.
        let restorable: [String]
        /// Components whose manifest Rollbook parked.
        let parked: [String]
        /// Folders with manifests that kubeadm prepared but did not install; a successful kubeadm run removes its folder.
        let leftovers: [String]
        /// Whether one of the leftovers is newer than the kubelet's configuration.
        let wasCutOff: Bool
        /// The kubelet's configuration was written after this kubeadm was installed.
        let hasWrittenKubelet: Bool
        /// The version of an upgrade that Rollbook started and did not see finish; empty for none.
        let begun: String
        /// The process id of a running `kubeadm upgrade`; 0 for none.
        let process: Int
        let freeBytes: Int64
        let etcdBytes: Int64
        /// The size of the copies of etcd's data that kubeadm keeps, without the newest two.
        let spareBytes: Int64

        func version(of component: String) -> KubernetesVersion? {
            images[component]?.split(separator: "@").first?.split(separator: ":").last.flatMap { KubernetesVersion($0) }
        }
    }

    var command: RemoteCommand {
        RemoteCommand(Script.kubeadmState, [kubernetes, data])
    }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        let output = try SectionedOutput(complete: answer)
        let images = try output.rows("images").filter { $0.count == 2 }.map { ($0[0], $0[1]) }
        func kibibytes(_ section: String) throws -> Int64 { (Int64(try output.line(section)) ?? 0) << 10 }
        return Value(
            images: Dictionary(images) { first, _ in first },
            restorable: try output.lines("restorable"),
            parked: try output.lines("parked"),
            leftovers: try output.lines("leftovers"),
            wasCutOff: try !output.lines("cut").isEmpty,
            hasWrittenKubelet: try output.line("written") == "yes",
            begun: try output.line("begun"),
            process: Int(try output.line("process")) ?? 0,
            freeBytes: Int64(try output.line("free")) ?? 0,
            etcdBytes: try kibibytes("etcd"),
            spareBytes: try kibibytes("spare")
        )
    }

    /// Binds only values that nothing but an upgrade changes.
    func bound(_ value: Value) throws -> JSONValue? {
        guard let wanted else { return .object(["images": try JSONValue(encoding: value.images)]) }
        let beyond = Self.components.filter { pod in
            guard pod != "etcd", let version = value.version(of: pod) else { return false }
            return !(0...1).contains(wanted.minors(ahead: version) ?? -1) || version > wanted
        }
        return .object(["outOfReach": .array(beyond.map(JSONValue.string))])
    }
}
