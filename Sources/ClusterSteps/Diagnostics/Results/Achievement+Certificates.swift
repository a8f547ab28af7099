import ClusterModel
import RunEngine

/// Renewals and rotations.
extension FinishedWork {
    var rotation: Achievement? {
        if let nodes = inPhase("drop").hosts("node", of: RotateAuthorities.kind) {
            return Achievement("the old CAs are no longer trusted on \(nodes)")
        }
        if let masters = inPhase("serve").hosts("master", of: RotateAuthorities.kind) {
            return Achievement("the API server has a certificate of the new CA on \(masters)")
        }
        return inPhase("issue").hosts("node", of: RotateAuthorities.kind).map {
            Achievement(
                "the new CAs sign, and the old ones are still trusted, on \($0)",
                next: "rollbook plan ca-rotate-finish lists what still needs the new CA"
            )
        }
    }

    var etcdRotation: Achievement? {
        // A run that finishes an abandoned rotation may have only the last phase left.
        let members =
            inPhase("drop").hosts("member", of: RotateEtcdAuthority.kind)
            ?? inPhase("clear").hosts("member", of: RotateEtcdAuthority.kind)
        if let members { return Achievement("etcd's CA replaced on \(members)") }
        return entries(of: RotateEtcdAuthority.kind).isEmpty ? nil : Achievement("a rotation of etcd's CA has started")
    }

    var certificates: Achievement? {
        if let renewal {
            return Achievement(renewal, next: oldCopies == nil ? nil : "replace the old copies of admin.conf")
        }
        if let hosts = hosts("host", of: RenewEtcdMember.kind, RenewEtcdClient.kind) {
            return Achievement("etcd's certificates renewed on \(hosts)")
        }
        if let hosts = hosts("host", of: InstallCertificates.kind, InstallKubeletCertificate.kind) {
            return Achievement("signed certificates installed on \(hosts)")
        }
        let recovered = hosts(
            "host",
            of: RecoverCertificates.kind,
            RecoverKubelet.kind,
            RecoverEtcdMember.kind,
            RecoverEtcdClient.kind
        )
        return recovered.map { Achievement("certificates recovered on \($0)") }
    }

    package var renewal: String? {
        let masters = outputs(of: RenewCertificates.self)
        guard let end = masters.compactMap(\.firstEnd).min() else { return nil }
        return "certificates of \(counted(masters.count, "master")) renewed, the first of them expires on \(end.date)"
    }

    package var oldCopies: String? {
        let copies = entries(of: RenewCertificates.kind).flatMap { entry in
            let output = try? entry.output?.decode(RenewCertificates.Output.self)
            return (output?.copies ?? []).map { "\($0) on \(entry.step.host)" }
        }
        return copies.isEmpty ? nil : "old copies of admin.conf: \(copies.joined(separator: ", "))"
    }
}
