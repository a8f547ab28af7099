import ClusterModel
import RunEngine

/// What kubeadm has done on a host, and what an interrupted upgrade left of it.
///
/// Sources: images in the manifests; `/etc/kubernetes/tmp`, where kubeadm prepares manifests and keeps what it replaced; the times of
/// the kubelet's configuration, which an upgrade writes last, and of the installation of the kubeadm program (its inode's change
/// time: its modification time is the package's).
struct KubeadmState: Fact {
    static let name = "kubeadm.state"
    static let components = ["etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler"]
    private let kubernetes: String
    private let data: String

    /// The version that a plan goes to: then it relies on that being in reach, whatever an attempt of its own has done of it.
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
        /// Folders with manifests that a run of kubeadm did not get to; those of runs that end well are removed.
        let leftovers: [String]
        /// One of these is newer than the kubelet's configuration.
        let wasCutOff: Bool
        /// The kubelet's configuration was written after this kubeadm was installed.
        let hasWrittenKubelet: Bool
        /// The version whose upgrade Rollbook began and did not see the end of; empty for none.
        let begun: String
        /// A `kubeadm upgrade` that runs now; 0 for none.
        let process: Int
        let freeBytes: Int64
        let etcdBytes: Int64
        /// Copies of etcd's data that kubeadm keeps, without the newest two.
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

    /// Only what nothing but an upgrade changes.
    func bound(_ value: Value) throws -> JSONValue? {
        guard let wanted else { return .object(["images": try JSONValue(encoding: value.images)]) }
        let beyond = Self.components.filter { pod in
            guard pod != "etcd", let version = value.version(of: pod) else { return false }
            return !(0...1).contains(wanted.minors(ahead: version) ?? -1) || version > wanted
        }
        return .object(["outOfReach": .array(beyond.map(JSONValue.string))])
    }
}
