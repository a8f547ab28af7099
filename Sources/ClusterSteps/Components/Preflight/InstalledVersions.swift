import ClusterModel
import RunEngine

/// The versions of the Kubernetes components on a host; nil for a component that is missing or reports no version.
struct InstalledVersions: Fact {
    static let name = "host.versions"
    static let reportsSlowPrograms = true
    private let kubernetes: String

    init(_ paths: ClusterPaths) { kubernetes = paths.kubernetes }

    struct Value: Codable, Sendable, Hashable {
        let kubelet: ProgramVersion?
        let kubeadm: ProgramVersion?
        let kubectl: ProgramVersion?
        /// By the image of its manifest.
        let apiserver: ProgramVersion?
        /// By the image of its manifest, and without a manifest by the binary.
        let etcd: ProgramVersion?
        let containerd: ProgramVersion?
        let crio: ProgramVersion?
        /// Components that are installed but report no version.
        let unclear: [String]
        /// Which of them ran into their timeout; nil when none did.
        let slow: [String]?
        /// Files that compete with the manifests; nil when there are none.
        let copies: [ManifestCopy]?

        var said: String {
            let all: [(String, ProgramVersion?)] = [
                ("kubelet", kubelet), ("kubeadm", kubeadm), ("kubectl", kubectl), ("apiserver", apiserver),
                ("etcd", etcd),
                ("containerd", containerd), ("CRI-O", crio),
            ]
            return all.compactMap { name, version in version.map { "\(name) \($0)" } }.joined(separator: ", ")
        }
    }

    /// `$1` is kubeadm's folder.
    ///
    /// Nothing is asked of a server; a binary that hangs costs its timeout.
    var command: RemoteCommand {
        RemoteCommand(Script.installedVersions, [kubernetes]).using(.versions)
    }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        let output = try SectionedOutput(complete: answer)
        func version(_ section: String) throws -> ProgramVersion? {
            try output.lines(section).lazy.compactMap(ProgramVersion.init(in:)).first
        }
        let image = try version("etcd-image")
        let sections = [
            "kubelet", "kubeadm", "kubectl", "kube-apiserver-image", "etcd-image", "etcd", "containerd", "crio",
        ]
        return Value(
            kubelet: try version("kubelet"),
            kubeadm: try version("kubeadm"),
            kubectl: try version("kubectl"),
            apiserver: try version("kube-apiserver-image"),
            etcd: try image ?? version("etcd"),
            containerd: try version("containerd"),
            crio: try version("crio"),
            unclear: try sections.filter { section in
                let isThere = try !output.lines(section).isEmpty
                return try isThere && version(section) == nil && !(section == "etcd" && image != nil)
            },
            slow: answer.slowPrograms.isEmpty ? nil : answer.slowPrograms.map(\.description),
            copies: ManifestCopy.copies(in: output)
        )
    }
}
