import ClusterModel
import RunEngine

/// The manifest or unit that a host starts its etcd member from, whether the member is running or not.
struct InstalledEtcd {
    enum Source {
        case staticPod(manifest: String, ComponentSettings)
        case unit(EtcdUnitProgram.Value)
    }

    let source: Source
    let version: ProgramVersion
    /// False after an attempt that was interrupted, for example by a reboot.
    let isServing: Bool

    /// `programs` is a folder on the host with the new binaries for a unit.
    init(on host: HostName, programs: String = "", _ facts: any FactReader) async throws {
        let paths = facts.cluster.paths
        let found = try await facts.read(EtcdInstallation(paths: paths), on: host)
        let spelt: String
        switch found.form {
        case .none:
            throw OperatorMessage.refusal("there is neither a manifest nor a unit of etcd")
        case .staticPod:
            guard found.canStart else {
                throw OperatorMessage.refusal("its kubelet is not running", next: "systemctl start kubelet")
            }
            let manifest =
                try await facts.read(FileTexts([found.source], isReliedOn: false), on: host)[found.source] ?? ""
            let settings = try ComponentSettings(manifest: manifest, program: "etcd")
            source = .staticPod(manifest: manifest, settings)
            spelt = settings.imageTag
        case .unit:
            let program = try await facts.read(EtcdUnitProgram(paths, offered: programs), on: host)
            source = .unit(program)
            spelt = program.version
        }
        guard let version = ProgramVersion(spelt) else {
            throw OperatorMessage.refusal(
                "\(found.source) starts neither an etcd binary nor an image whose tag is a version",
                next: "upgrade it with the tool that installed it"
            )
        }
        self.version = version
        let status = try await facts.read(EtcdStatus(pki: paths.pki, isReliedOn: false), on: host)
        isServing = status.answers && ProgramVersion(status.version) == version
    }
}
