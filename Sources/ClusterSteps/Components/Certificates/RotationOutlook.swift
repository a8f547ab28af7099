import ClusterModel
import RunEngine

/// What a rotation would do to a master's CAs, and what blocks it: a pure function of the host's facts.
struct RotationOutlook {
    let state: PKIState.Value
    /// With the terms of kubeadm-config.
    let issuer: KubeadmIssuer
    let now: UTCMoment

    var obstacle: OperatorMessage? {
        if let external = state.authorities.first(where: { state.isExternal($0.name) }) {
            return .refusal(
                "\(external.name).key is not on this master (external CA)",
                next: "rollbook run certificates-request --folder requests"
            )
        }
        if let name = state.intermediates.first {
            return .refusal(
                "another CA has signed \(name); clients that trust that CA would reject a self-signed replacement",
                next: "have that CA sign the same key again, and put the result at \(state[name]?.path ?? name)"
            )
        }
        // New certificates copy the subjects and names of the old ones, so the old ones must be intact.
        let damaged = (state.authorities + state.leaves).first(where: \.isDamaged)?.problem(at: now)
        return damaged.map { .refusal($0, next: CheckCertificates.Renewal.recover) }
    }

    var summary: String {
        let terms = issuer.terms
        let end = UTCMoment(seconds: now.seconds + Int64(terms.authorityHours) * 3600)
        return "store new CAs with \(terms.key) keys, valid until \(end.date); nothing uses them yet"
    }

    /// Where the result differs from what is in use, and what is not rotated.
    var remarks: [String] {
        let terms = issuer.terms
        var remarks: [String] = []
        if let key = issuer.found.authority?.key, key != terms.key {
            remarks.append("the CA in use has a key of \(key); kubeadm's encryptionAlgorithm decides")
        }
        if let hours = issuer.found.leaf?.hours, hours / 24 > terms.leafHours / 24 {
            let (old, new) = (
                CertificateTerms.lifetime(hours: hours), CertificateTerms.lifetime(hours: terms.leafHours)
            )
            remarks.append(
                "certificates in use last \(old), new ones \(new); kubeadm's certificateValidityPeriod decides"
            )
        }
        remarks += state.certificates.filter { $0.condition == .handMade }.map {
            "\($0.path) is not in kubeadm's format: give it new credentials before the rotation is finished"
        }
        return remarks + ["sa.key is not rotated: anyone with a copy of it can still create tokens"]
    }
}
