import ClusterModel
import RunEngine

extension ControlPlaneSettings.Component {
    var program: String {
        switch self {
        case .etcd: "etcd"
        case .apiServer: "kube-apiserver"
        case .controllerManager: "kube-controller-manager"
        case .scheduler: "kube-scheduler"
        }
    }

    func manifest(in paths: ClusterPaths) -> String { "\(paths.kubernetes)/manifests/\(program).yaml" }
}

/// The settings of a node's static pods and kubelet, from the files that kubeadm writes.
struct NodeSettings: ChangingFact {
    static let name = "node.settings"

    let command: RemoteCommand

    init(_ paths: ClusterPaths) { command = RemoteCommand(Script.nodeSettings, [paths.kubernetes]) }

    struct Value: Codable, Sendable, Hashable {
        /// The control plane's pods, by the name of their binary.
        var pods: [String: ComponentSettings] = [:]
        var kubelet: ComponentSettings?
        /// The file names of its other static pods, which a new master does not get.
        var otherPods: [String] = []

        subscript(component: ControlPlaneSettings.Component) -> ComponentSettings? { pods[component.program] }

        /// The probes of one kind that need no credentials, each as `COMPONENT=URL`.
        func probes(_ kind: (ComponentSettings) -> ComponentSettings.Request?, on master: Host) -> [String] {
            pods.compactMap { program, settings in kind(settings).map { "\(program)=\($0.url(on: master))" } }
                .sorted()
        }

        /// Reads files by their paths.
        init(_ texts: [String: String]) throws {
            let programs = ControlPlaneSettings.Component.allCases.map(\.program)
            for (path, text) in texts.sorted(by: { $0.key < $1.key }) {
                let name = String(path.split(separator: "/").last ?? "")
                do {
                    if let program = programs.first(where: { name == "\($0).yaml" }) {
                        pods[program] = try ComponentSettings(manifest: text, program: program)
                    } else if path.hasSuffix("/manifests/\(name)") {
                        if KubeVIPManifest(text) == nil { otherPods.append(name) }
                    } else if name == "config.yaml" {
                        kubelet = try ComponentSettings(kubelet: text)
                    }
                } catch let unread as OperatorMessage {
                    throw OperatorMessage.refusal("\(path): \(unread.event)", next: unread.next)
                }
            }
        }
    }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        try Value(FileTexts(command: command, takesAnyBytes: true).parse(answer))
    }
}
