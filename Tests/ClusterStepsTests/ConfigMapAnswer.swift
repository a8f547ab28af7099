import ClusterModel

@testable import ClusterSteps

extension ConfigMapText {
    /// The keys that steps read, of all ConfigMaps.
    private static let keys = [
        "ClusterConfiguration", "kubelet", "config.conf", "kubeconfig.conf", "kubeconfig", "before", "wanted", "ca.crt",
    ]

    /// The fact's answer for a ConfigMap with these values; without any, the ConfigMap does not exist.
    static func answer(_ data: [String: String]) -> String {
        let maps: [JSONValue] = data.isEmpty ? [] : [.object(["data": .object(data.mapValues(JSONValue.string))])]
        let list = JSONValue.object(["items": .array(maps)])
        return String(decoding: CanonicalJSON.bytes(of: list), as: UTF8.self) + "\nend\n"
    }

    /// The same, whichever key is read.
    static func answer(_ text: String) -> String { answer(Dictionary(uniqueKeysWithValues: keys.map { ($0, text) })) }
}
