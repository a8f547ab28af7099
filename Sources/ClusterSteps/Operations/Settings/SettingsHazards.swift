import ClusterModel
import RunEngine

/// Changes that break the cluster although the API server starts with them, so that nothing would roll them back.
struct SettingsHazards {
    let old: ComponentSettings
    let new: ComponentSettings

    /// Tokens stay in use until the kubelet renews them, and each names its issuer and its key.
    private static let flagsOfTokens = ["service-account-issuer", "service-account-key-file"]

    func requireTokensKept(unless accepted: [String]) throws {
        for flag in Self.flagsOfTokens where !accepted.contains("apiServer.\(flag)") {
            let wanted = new.flags[flag] ?? []
            guard let lost = old.flags[flag]?.first(where: { !wanted.contains($0) }) else { continue }
            throw OperatorMessage.refusal(
                "without --\(flag)=\(lost), the tokens that pods have now would be refused",
                next: "give the flag both: [\((wanted + [lost]).listed)]; "
                    + "once all tokens are renewed: --accept-loss apiServer.\(flag)"
            )
        }
    }

    static func refusesAnonymous(_ flags: [String: [String]]) -> Bool {
        ["false", "f", "0"].contains(flags["anonymous-auth"]?.last?.lowercased())
    }

    static let unansweredProbes = OperatorMessage.refusal(
        "with --anonymous-auth=false the kubelet's probes get 401, and it would kill the API server again and again",
        next: "use authentication-config, with anonymous access for /livez and /readyz only (from 1.32 on)"
    )

    func requireProbesAnswered() throws {
        guard Self.refusesAnonymous(new.flags), !Self.refusesAnonymous(old.flags), new.liveness != nil else { return }
        throw Self.unansweredProbes
    }

    /// An API server without its keys may start all the same, and then cannot read Secrets.
    static func requireKept(
        _ keys: EncryptionConfiguration?,
        replacing paths: [String],
        on master: HostName,
        _ facts: any FactReader
    ) async throws {
        guard let keys, keys.mayHoldKeys else { return }
        let real = try await facts.read(RealPaths(of: paths + [keys.path]), on: master)
        if paths.contains(where: { real[$0] == real[keys.path] }) { throw lossOf(keys) }
    }

    func requireStillNamed(_ keys: EncryptionConfiguration?) throws {
        let flag = "encryption-provider-config"
        if let keys, keys.mayHoldKeys, old.flags[flag] != new.flags[flag] { throw Self.lossOf(keys) }
    }

    private static func lossOf(_ keys: EncryptionConfiguration) -> OperatorMessage {
        .refusal(
            "these settings would replace the keys in \(keys.path)",
            next: "remove that from the settings file; rollbook run encryption-rotate changes keys"
        )
    }
}
