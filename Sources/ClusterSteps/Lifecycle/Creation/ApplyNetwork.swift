import ClusterModel
import RunEngine

/// `network.apply`: applies the manifest of a CNI, and sets the inventory's pod range in flannel's manifest.
struct ApplyNetwork: RepeatableStep {
    static let kind = "network.apply"
    static let summary = "Apply the rendered manifest of a CNI"
    static let stepClass = StepClass.idempotent

    @Parameter("the file on the admin machine") var manifest: String
    /// Filled in when the plan is made; the plan does not store the text, because a rendered chart may contain Secrets.
    var sha256: String?
    /// True for flannel's manifest as it is released, otherwise nil.
    var hasFlannelRange: Bool?

    private static func flannelSetting(_ range: String) -> String { #""Network": "\#(range)""# }

    static func completed(
        _ parameters: [String: JSONValue],
        at location: SourceLocation,
        _ views: StepServices
    ) throws -> [String: JSONValue] {
        let files = try views.get((any RunbookFiles).self)
        let path = try files.path(of: parameters["manifest"]?.stringValue ?? "", namedIn: location)
        let bytes = try files.read(path)
        guard bytes.firstRange(of: "apiVersion".utf8) != nil else {
            throw OperatorMessage(.invalidInput, at: path, "it is not a Kubernetes manifest")
        }
        var completed: [String: JSONValue] = ["manifest": .string(path), "sha256": .string(bytes.sha256)]
        if bytes.firstRange(of: flannelSetting(Cluster.defaultPodRange).utf8) != nil {
            completed["hasFlannelRange"] = .bool(true)
        }
        return completed
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        if hasFlannelRange == true, facts.cluster.podRange.contains(":") {
            throw OperatorMessage.refusal(
                "\(manifest) sets flannel up for IPv4, but the pod range is IPv6",
                next: "replace its Network with EnableIPv4: false, EnableIPv6: true and IPv6Network"
            )
        }
        return .change([
            PlannedChange(
                "apply \(manifest), for pods in \(facts.cluster.podRange)",
                commands: ["kubectl apply --server-side"]
            )
        ])
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        let bytes = try context.service((any RunbookFiles).self).read(manifest)
        guard bytes.sha256 == sha256 else {
            throw OperatorMessage(
                .stale,
                at: manifest,
                "changed since the plan was made",
                next: "restore the file, then rollbook resume \(context.run)"
            )
        }
        let text = String(decoding: bytes, as: UTF8.self).replacing(
            Self.flannelSetting(Cluster.defaultPodRange),
            with: Self.flannelSetting(context.cluster.podRange)
        )
        let api = KubernetesAPI(on: try context.target.requiredHost, in: context.cluster)
        // The API accepts objects of a kind that the same file defines only on the second try.
        try await context.wait(
            within: .seconds(20),
            failure: "the network's manifest is not applied",
            next: "kubectl apply --server-side --dry-run=server -f with that file shows all errors"
        ) {
            do { try await api.kubectl(["apply", "--server-side", "-f", "-"], input: text, in: context) } catch let
                failure as OperatorMessage
            { return failure.event }
            return nil
        }
        return StepNote()
    }
}
