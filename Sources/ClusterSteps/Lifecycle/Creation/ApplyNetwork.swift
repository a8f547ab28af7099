import ClusterModel
import RunEngine

/// `network.apply`: applies the manifest of a CNI, and gives flannel the inventory's pod range and each node's cluster address.
struct ApplyNetwork: RepeatableStep {
    static let kind = "network.apply"
    static let summary = "Apply the rendered manifest of a CNI"
    static let stepClass = StepClass.idempotent

    @Parameter("the file on the admin machine") var manifest: String
    /// Filled in when the plan is made; the plan does not store the text, because a rendered chart may contain Secrets.
    var sha256: String?
    /// True for flannel's manifest as it is released, otherwise nil.
    var hasFlannelRange: Bool?
    /// The pod ranges that the manifest sets and that this step does not replace; nil for none.
    var ranges: [PluginRange]?
    /// True if this step tells flannel which address to use, otherwise nil.
    var setsFlannelAddress: Bool?
    /// What the operator would have to set so that the plugin uses the cluster address; nil if nothing is known to be missing.
    var missingSetting: String?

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
        let network: NetworkManifest
        do { network = try NetworkManifest(text(of: bytes)) } catch {
            throw OperatorMessage(.invalidInput, at: path, error.event)
        }

        var completed: [String: JSONValue] = ["manifest": .string(path), "sha256": .string(bytes.sha256)]
        var ranges = network.ranges
        if bytes.firstRange(of: flannelSetting(Cluster.defaultPodRange).utf8) != nil {
            completed["hasFlannelRange"] = .bool(true)
            ranges.removeAll { $0.plugin == .flannel && $0.range == Cluster.defaultPodRange }
        }
        if !ranges.isEmpty { completed["ranges"] = try JSONValue(encoding: ranges) }
        if !network.letsFlannelChoose {
            completed["missingSetting"] = network.missingCalicoSetting.map(JSONValue.string)
        } else if network.withFlannelAddress != nil {
            completed["setsFlannelAddress"] = .bool(true)
        } else {
            completed["missingSetting"] = .string("--iface for flanneld")
        }
        return completed
    }

    private static func text(of bytes: [UInt8]) -> String {
        String(decoding: bytes.trimmingPrefix("\u{FEFF}".utf8), as: UTF8.self)
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let pods = facts.cluster.podRange
        if hasFlannelRange == true, pods.contains(":") {
            throw OperatorMessage.refusal(
                "\(manifest) sets flannel up for IPv4, but the pod range is IPv6",
                next: "replace its Network with EnableIPv4: false, EnableIPv6: true and IPv6Network"
            )
        }
        let ignored = try requireSameRange(as: CIDR(pods), facts.ignored)
        let knowsRange = ignored == nil && (hasFlannelRange == true || ranges != nil)
        let summary = "apply \(manifest)" + (knowsRange ? ", for pods in \(pods)" : "")
        let others = [
            setsFlannelAddress == true ? "make flannel use each node's cluster address" : nil,
            missingSetting.map {
                "warning: the plugin may choose the wrong address on a node that has several; to prevent that, set \($0)"
            },
            ignored,
        ]
        return .change(
            [PlannedChange(summary, commands: ["kubectl apply --server-side"])]
                + others.compactMap(\.self).map { PlannedChange($0) }
        )
    }

    /// Refuses another range than `pods`, for which the plan has checked the hosts and Services, and `firewall-open` has made rules.
    private func requireSameRange(as pods: CIDR, _ ignored: IgnoredNames) throws -> String? {
        guard let other = ranges?.first(where: { !$0.fits(pods) }) else { return nil }
        return try ignored.warning(
            orRefusal: .podRange,
            "\(manifest) gives \(other.plugin.rawValue) the pod range \(other.range), but the cluster's is \(pods)",
            next: "set \(other.setting) in that file and cluster.networks.pods in the inventory to the same range"
        )
    }

    /// The manifest as it is applied.
    func adapted(_ bytes: [UInt8], to cluster: Cluster) throws -> String {
        var text = Self.text(of: bytes)
        if setsFlannelAddress == true {
            guard let edited = try NetworkManifest(text).withFlannelAddress else {
                throw OperatorMessage(.stale, at: manifest, "flannel's address cannot be set in it", next: "plan again")
            }
            text = edited
        }
        return text.replacing(Self.flannelSetting(Cluster.defaultPodRange), with: Self.flannelSetting(cluster.podRange))
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        let bytes = try context.service((any RunbookFiles).self).read(manifest)
        guard bytes.sha256 == sha256 else {
            throw OperatorMessage(
                .stale,
                at: manifest,
                "changed since the plan was made",
                next: "restore the file"
            ).continued(by: .resume(when: "afterwards"))
        }
        let text = try adapted(bytes, to: context.cluster)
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
