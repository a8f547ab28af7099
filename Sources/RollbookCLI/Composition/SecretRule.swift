import ClusterModel
import struct EtcdSnapshot.RegistryPath

/// Keeps `backups extract` from printing or storing the value of a Secret.
///
/// A key is checked before anything is read, and a value by the kind that it names, so that no other prefix avoids the rule.
struct SecretRule {
    /// Where objects are kept, with a slash at its end.
    let prefix: String

    func check(key: String) throws(OperatorMessage) {
        let parts = key.split(separator: "/", omittingEmptySubsequences: false)
        let path = RegistryPath(key: Array(key.utf8), prefix: prefix)
        // Under any prefix of one component, the second component is the resource.
        guard path?.resource == "secrets" || (parts.count > 2 && parts[0].isEmpty && parts[2] == "secrets") else {
            return
        }
        throw refusal(key)
    }

    func check(_ value: ExtractedValue) throws(OperatorMessage) {
        let kind = value.kind?.lowercased() ?? ""
        guard kind == "secret" || kind == "secretlist" else { return }
        throw refusal(value.key)
    }

    private func refusal(_ key: String) -> OperatorMessage {
        OperatorMessage(
            .refused,
            at: key,
            "this is a Secret, and values of Secrets are never printed or stored as plain files",
            state: "Nothing was printed",
            next: "rollbook backups kubectl ID --secrets -- -n NAMESPACE get secret NAME -o yaml"
        )
    }
}
