import ClusterModel
import RunEngine

/// The settings that kubeadm needs to issue certificates on a master, read only from that master's files.
struct IssuingMaster: ChangingFact {
    static let name = "certificates.issuer"

    let command: RemoteCommand

    init(_ paths: ClusterPaths) { command = paths.command(Script.certificateIssuer) }

    /// How a certificate in use was issued.
    struct Sample: Codable, Sendable, Hashable {
        /// Nil for a key type that kubeadm cannot create.
        let key: String?
        /// Nil if the certificate's dates do not show which lifetime was requested.
        let hours: Int?

        private static let keys = [
            "rsaEncryption 2048": "RSA-2048", "rsaEncryption 3072": "RSA-3072", "rsaEncryption 4096": "RSA-4096",
            "id-ecPublicKey 256": "ECDSA-P256", "id-ecPublicKey 384": "ECDSA-P384",
        ]

        /// Reads algorithm, size, first and last second.
        init?(_ row: [String]) {
            guard row.count == 4, let start = UInt32(row[2]), let end = Int(row[3]), (0..<1 << 40).contains(end) else {
                return nil
            }
            key = Self.keys["\(row[0]) \(row[1])"]
            // kubeadm backdates by five minutes. Up to 1.30, a leaf had its CA's start time, so its lifetime is irregular.
            let (whole, odd) = (end - Int(start)).quotientAndRemainder(dividingBy: 3600)
            let wasChosen = whole >= 24 && (odd == 0 || (270...305).contains(odd))
            hours = wasChosen ? whole : nil
        }
    }

    struct Value: Codable, Sendable, Hashable {
        /// Nil if kubeadm is not installed.
        let kubeadm: KubernetesVersion?
        let node: String
        /// The address that the API server advertises; this and the following fields are empty if the files lack them.
        let address: String
        let port: String
        /// `ADDRESS:PORT` in the administrators' kubeconfigs.
        let endpoint: String
        let services: String
        let domain: String
        /// The names and addresses that etcd advertises.
        let etcd: [String]
        let authority: Sample?
        let leaf: Sample?
    }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        let output = try SectionedOutput(succeeded: answer)
        return Value(
            kubeadm: KubernetesVersion(try output.line("kubeadm")),
            node: try output.line("node"),
            address: try output.line("address"),
            port: try output.line("port"),
            endpoint: try output.line("endpoint"),
            services: try output.line("services"),
            domain: try output.line("domain"),
            etcd: try output.lines("etcd").map(\.hostOfURL).uniqued,
            authority: try output.rows("authority").first.flatMap(Sample.init),
            leaf: try output.rows("leaf").first.flatMap(Sample.init)
        )
    }
}
