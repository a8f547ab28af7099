import ClusterModel
import RunEngine

/// The key type and the lifetimes that kubeadm uses for new certificates; kubeadm's defaults unless they are configured.
struct CertificateTerms: Codable, Sendable, Hashable {
    /// A value of kubeadm's `encryptionAlgorithm`.
    var key = "RSA-2048"
    var leafHours = 365 * 24
    var authorityHours = 3650 * 24

    /// Before 1.31, kubeadm has fixed lifetimes and two kinds of keys.
    static let firstConfigurableMinor = 31
    private static let firstMinorWithP384 = 34

    init() {}

    /// Reads a ClusterConfiguration.
    init(configuration: BlockYAML) throws {
        key = configuration["encryptionAlgorithm"] ?? key
        if let gate = configuration["featureGates", "PublicKeysECDSA"] {
            key = gate == "true" ? "ECDSA-P256" : "RSA-2048"
        }
        leafHours = try configuration["certificateValidityPeriod"].map(Self.hours) ?? leafHours
        authorityHours = try configuration["caCertificateValidityPeriod"].map(Self.hours) ?? authorityHours
    }

    /// Derives the terms from the certificates in use, for when no API server is available.
    init(authority: IssuingMaster.Sample?, leaf: IssuingMaster.Sample?) {
        key = (leaf ?? authority)?.key ?? key
        leafHours = leaf?.hours ?? leafHours
        authorityHours = authority?.hours ?? authorityHours
    }

    /// Converts a Go duration, such as `8760h0m0s`, to hours, rounded up.
    private static func hours(_ text: String) throws -> Int {
        guard let parts = text.wholeMatch(of: /(?:(\d{1,7})h)?(?:(\d{1,9})m)?(?:(\d{1,11})(?:\.\d+)?s)?/),
            case let seconds = zip([parts.1, parts.2, parts.3], [3600, 60, 1]).map({ (Int($0 ?? "") ?? 0) * $1 })
                .reduce(0, +),
            seconds > 0
        else {
            throw OperatorMessage.refusal(
                "the lifetime '\(text)' in kubeadm-config is not understood",
                next: "kubectl -n kube-system edit configmap kubeadm-config, and give it in hours, such as 8760h"
            )
        }
        return (seconds + 3599) / 3600
    }

    /// The closest terms that this version of kubeadm supports.
    func possible(for kubeadm: KubernetesVersion) -> Self {
        var terms = kubeadm.minor < Self.firstConfigurableMinor ? Self() : self
        let lacksCurve = kubeadm.minor < Self.firstMinorWithP384 && key.hasPrefix("ECDSA")
        if lacksCurve { terms.key = "ECDSA-P256" }
        return terms
    }

    /// Lines of a ClusterConfiguration.
    func lines(for kubeadm: KubernetesVersion) -> [String] {
        guard kubeadm.minor >= Self.firstConfigurableMinor else {
            return key.hasPrefix("ECDSA") ? ["featureGates: { PublicKeysECDSA: true }"] : []
        }
        return [
            "encryptionAlgorithm: \(BlockYAML.quoted(key))", "certificateValidityPeriod: \(leafHours)h",
            "caCertificateValidityPeriod: \(authorityHours)h",
        ]
    }

    /// For plans: `365 days`.
    static func lifetime(hours: Int) -> String { hours < 48 ? "\(hours) h" : "\(hours / 24) days" }

    /// For plans: `RSA-2048 keys, for 365 days`.
    var ofLeaves: String { "\(key) keys, for \(Self.lifetime(hours: leafHours))" }
}
