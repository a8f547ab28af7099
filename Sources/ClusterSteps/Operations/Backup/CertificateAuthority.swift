import BackupStore
import ClusterModel
import RunEngine

/// The fingerprint of the cluster's CA: which cluster a host belongs to, whatever it is called.
struct CertificateAuthority: Fact {
    static let name = "kubernetes.ca"
    let pki: String

    init(pki: String) { self.pki = pki }

    struct Value: Codable, Sendable, Hashable {
        /// SHA-256 (hex) of the public key (SPKI, DER), as kubeadm's discovery hash; nil when there is no CA file.
        let fingerprint: String?
        /// The fingerprints of CAs that rotations have replaced; nil for none.
        var retired: [String]?
    }

    var command: RemoteCommand {
        RemoteCommand(
            Script.certificateAuthority,
            [pki]
        )
    }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        let word = answer.text.split(whereSeparator: { $0 == " " || $0 == "\n" }).first.map(String.init) ?? ""
        let ofNothing = "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855"
        let retired = answer.text.lines.dropFirst().compactMap(\.words.first)
        return Value(
            fingerprint: word.count == 64 && word != ofNothing ? word : nil,
            retired: retired.isEmpty ? nil : retired
        )
    }

    func bound(_ value: Value) throws -> JSONValue? { value.fingerprint.map { .string($0) } }
}

extension FactReader {
    /// The cluster's CA, from the first master that has one.
    func authority(for target: StepTarget) async -> CertificateAuthority.Value? {
        for host in target.present(cluster.hosts(in: .master)) {
            let look = await look(at: CertificateAuthority(pki: cluster.paths.pki), on: host.name)
            if case .seen(let found) = look, found.fingerprint != nil { return found }
        }
        return nil
    }

    /// Refuses the backup of another cluster, whatever that is called.
    ///
    /// A CA that a rotation has replaced is still this cluster's.
    func requireOwn(_ backup: Manifest, for target: StepTarget) async throws(BackupError) {
        let authority = await authority(for: target)
        let retired = authority?.retired?.first { $0 == backup.identity.caFingerprint }
        try backup.requireIdentity(of: cluster.id, ClusterIdentity(caFingerprint: retired ?? authority?.fingerprint))
    }
}
