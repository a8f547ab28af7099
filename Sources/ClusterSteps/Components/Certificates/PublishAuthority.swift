import ClusterModel
import RunEngine
import FoundationEssentials

/// `ca.publish`: writes a master's CAs to the ConfigMaps that Kubernetes does not keep up to date.
///
/// Joining nodes read `cluster-info`. Extension API servers read `extension-apiserver-authentication`, to which API servers only ever add.
struct PublishAuthority: RepeatableStep {
    static let kind = "ca.publish"
    static let summary = "Publish the current CAs for joining nodes and extension API servers"
    static let stepClass = StepClass.idempotent

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        target.isFirst
            ? .change([PlannedChange("update the CAs in cluster-info and extension-apiserver-authentication")])
            : .noop("one master is enough")
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        let api = KubernetesAPI(on: try context.target.requiredHost, in: context.cluster)
        let paths = ["ca", "front-proxy-ca"].map { "\(context.cluster.paths.pki)/\($0).crt" }
        let texts = try await context.facts.read(FileTexts(paths), on: api.master.name)
        guard let authority = texts[paths[0]] else { throw OperatorMessage(.stepFailed, "there is no \(paths[0])") }
        try await ConfigMapText.clusterInfo(api).update(in: context) {
            $0.replacing(
                /certificate-authority-data: \S+/,
                with: "certificate-authority-data: \(Data(authority.utf8).base64EncodedString())"
            )
        }
        for (key, path) in zip(["client-ca-file", "requestheader-client-ca-file"], paths) {
            try await ConfigMapText(api: api, map: "extension-apiserver-authentication", key: key).update(in: context) {
                texts[path] ?? $0
            }
        }
        return StepNote()
    }
}
