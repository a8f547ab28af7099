import ClusterModel
import RunEngine

/// The flags that the files of a kubelet's unit give it.
struct KubeletUnitFlags {
    static let ofKubeadm = "/var/lib/kubelet/kubeadm-flags.env"
    /// Where the unit of each kind of package reads the operator's flags.
    static let ofOperator = (deb: "/etc/default/kubelet", rpm: "/etc/sysconfig/kubelet")
    static let dropIns = "/etc/systemd/system/kubelet.service.d"

    private let text: String

    /// Uses only those of the files (texts by path) that a host with this package manager reads.
    init(among files: [String: String], manager: PackageTool?) {
        let units = files.filter { $0.key.hasPrefix(Self.dropIns + "/") && $0.key.hasSuffix(".conf") }.map(\.value)
        let read = [Self.ofKubeadm] + Self.filesOfOperator(namedBy: units) + [Self.fileOfOperator(for: manager)]
        text = (units + read.compactMap { files[$0] }).flatMap(\.lines).filter(BlockYAML.isCode).asText
    }

    /// For a kubelet whose unit and environment files are known.
    init(texts: [String]) { text = texts.flatMap(\.lines).filter(BlockYAML.isCode).asText }

    /// The fact that reads these files on a host.
    static var files: FileTexts {
        var reading = FileTexts([ofKubeadm, ofOperator.deb, ofOperator.rpm, dropIns], isReliedOn: false)
        reading.takesAnyBytes = true
        return reading
    }

    static func fileOfOperator(for manager: PackageTool?) -> String {
        manager == nil || manager == .apt ? ofOperator.deb : ofOperator.rpm
    }

    static func filesOfOperator(namedBy units: [String]) -> [String] {
        let lines = units.flatMap(\.lines).filter { $0.hasPrefix("EnvironmentFile") }
        return [ofOperator.deb, ofOperator.rpm].filter { path in lines.contains { $0.contains(path) } }
    }

    /// Several values if the files disagree; the unit then decides which one wins.
    func values(of flag: String) -> Set<String> {
        Set(text.matches(of: /--([a-z-]+)(?:=| +(?!-))["']?([^\s"']*)/).filter { $0.1 == flag }.map { String($0.2) })
    }
}
