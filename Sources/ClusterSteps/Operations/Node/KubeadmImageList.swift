import ClusterModel
import RunEngine

/// The images that kubeadm of a version names; none if the host does not have that kubeadm.
struct KubeadmImageList: ChangingFact {
    static let name = "kubeadm.images"
    let command: RemoteCommand

    enum Program { case fetched, installed }

    init(_ images: KubeadmImages, asking program: Program = .fetched) {
        let kubeadm = program == .fetched ? FetchedPrograms.path(of: "kubeadm", images.version) : "kubeadm"
        command = RemoteCommand(Script.kubeadmImageList, [kubeadm, images.configuration])
    }

    func parse(_ answer: ProbeBatch.Answer) throws -> [String] {
        try SectionedOutput(succeeded: answer).lines("images")
    }
}

extension [String] {
    /// Of a list of images.
    var versionOfEtcd: ProgramVersion? {
        first { $0.contains("/etcd:") }.flatMap { ProgramVersion(AddOn.Image($0).tag) }
    }
}
