import ClusterModel
import RunEngine

/// What needs renewal on a master, and what blocks the renewal: a pure function of the host's facts.
struct RenewalOutlook {
    /// The kubeconfig of root, which is renewed with admin.conf when it is a copy of it.
    static let ownCopy = "/root/.kube/config"

    private let found: HostCertificates.Value
    private let paths: ClusterPaths
    private let limit: Duration
    /// The requested certificates that exist, earliest expiry first.
    private let wanted: [(managed: KubeadmCertificate, certificate: HostCertificates.Certificate)]

    /// `withEtcdClient` also counts the certificate for an external etcd, which this host's kubeadm leaves alone.
    ///
    /// - Throws: when kubeadm has no certificate of one of these names.
    init(
        _ found: HostCertificates.Value,
        _ paths: ClusterPaths,
        names: [String],
        limit: Duration,
        withEtcdClient: Bool = false
    ) throws {
        let all = KubeadmCertificate.all(in: paths)
        if let unknown = names.first(where: { name in !all.contains { $0.name == name } }) {
            throw OperatorMessage(
                .invalidInput,
                "kubeadm has no certificate '\(unknown)'",
                next: "one or more of \(all.map(\.name).joined(separator: ", "))"
            )
        }
        // kubeadm does not manage the CA of an external etcd.
        let runsEtcd = found.certificates.contains { $0.path == "\(paths.pki)/etcd/server.crt" }
        let managed = Set(all.filter { runsEtcd || withEtcdClient || $0.authority != "etcd/ca" }.map(\.path))
        self.found = found
        self.paths = paths
        self.limit = limit
        wanted = found.certificates.filter { $0.place != .served && managed.contains($0.path) }.compactMap {
            certificate in
            all.first { $0.path == certificate.path && (names.isEmpty || names.contains($0.name)) }
                .map { ($0, certificate) }
        }.sorted { ($0.1.notAfter ?? found.now) < ($1.1.notAfter ?? found.now) }
    }

    var firstEnd: UTCMoment? { wanted.first?.certificate.notAfter }

    private var seconds: Int64 { limit.components.seconds }

    var isDue: Bool {
        if found.unfinished != nil { return true }
        guard let first = wanted.first else { return false }
        return (first.certificate.notAfter ?? found.now).seconds - found.now.seconds < seconds
    }

    /// Which certificate expires first and when, and from which date it would be renewed.
    var summary: String {
        if let run = found.unfinished { return "its renewal by run \(run) did not finish" }
        guard let first = wanted.first else {
            return "there are no certificates that kubeadm renews"
        }
        guard let end = first.certificate.notAfter else {
            return "\(first.managed.name) cannot be read as a certificate"
        }
        let text = "the first, \(first.managed.name), \(end > found.now ? "expires" : "expired") on \(end.date)"
        return isDue ? text : "\(text), and is due from \(UTCMoment(seconds: end.seconds - seconds).date) on"
    }

    private func refused(_ event: String, _ next: String) -> OperatorMessage {
        OperatorMessage(.refused, event, state: "Nothing was changed", next: next)
    }

    /// Why certificates cannot be checked or issued on this host; nil if the host's clock may be right.
    var clockProblem: OperatorMessage? {
        let early = found.certificates.first { $0.place != .served && ($0.notBefore ?? found.now) > found.now }
        return early.map { early in
            refused(
                "by this host's clock (\(found.now)) \(early.path) is not valid yet: is the clock wrong?",
                "date -u there; rollbook plan preflight --only time"
            )
        }
    }

    /// What blocks the renewal now.
    var obstacle: OperatorMessage? {
        if let broken = wanted.first(where: { $0.certificate.notAfter == nil }) {
            return refused(
                "\(broken.certificate.path) cannot be read as a certificate",
                "rollbook run certificates-recover"
            )
        }
        let unsigned = wanted.filter { !found.authorities.contains($0.managed.authority) }
        if let first = unsigned.first {
            let names = unsigned.map(\.managed.name).joined(separator: ", ")
            return refused(
                "the key of the CA \(first.managed.authority) is not on this host (external CA), so kubeadm cannot renew \(names)",
                "rollbook run certificates-request --folder requests"
            )
        }
        for authority in Set(wanted.map(\.managed.authority)).sorted() {
            let path = "\(paths.pki)/\(authority).crt"
            guard let end = found.certificates.first(where: { $0.place == .file && $0.path == path })?.notAfter else {
                continue
            }
            guard end <= found.now else { continue }
            return refused(
                "the CA \(path) expired on \(end.date): no client would accept what it signs",
                "rollbook run certificates-recover"
            )
        }
        return nil
    }

    /// The finding of `health` about a host's certificates, with the command that renews them; nil if all are valid for 30 days.
    static func finding(
        _ found: HostCertificates.Value,
        _ paths: ClusterPaths,
        isMaster: Bool = true
    ) -> (what: String, next: String)? {
        let limit = Duration.seconds(CheckCertificates.warnBelow)
        // kubeadm's guide leaves a certificate for API servers on every host of an external etcd, where nothing uses it.
        let names = isMaster ? [] : KubeadmCertificate.ofEtcdMember
        guard let outlook = try? RenewalOutlook(found, paths, names: names, limit: limit, withEtcdClient: true),
            outlook.isDue
        else {
            return nil
        }
        let due = outlook.wanted.map(\.certificate).filter { ($0.notAfter ?? found.now) <= found.now }
        let remedy = CheckCertificates.Renewal(found, paths).remedy(for: due) ?? "rollbook run certificates-renew"
        return ("certificates: \(outlook.summary)", remedy)
    }

    /// Certificates that kubeadm does not renew and that need attention, with the command that fixes them; nil for none.
    var others: String? {
        // A separate step renews the client certificate for an external etcd, or reports why it cannot.
        let known = Set(KubeadmCertificate.all(in: paths).map(\.path))
        let troubled = found.certificates.filter { certificate in
            certificate.place != .served && !known.contains(certificate.path)
                && CheckCertificates.trouble(with: certificate, at: found.now) != nil
        }
        guard !troubled.isEmpty else { return nil }
        let list = troubled.map { certificate in
            let trouble = CheckCertificates.trouble(with: certificate, at: found.now)
            return "\(certificate.path) \(trouble?.text ?? "")"
        }.joined(separator: "; ")
        let remedy = CheckCertificates.Renewal(found, paths).remedy(for: troubled)
        return list.followed(by: remedy)
    }

    /// Additional warnings for the operator.
    var remarks: [String] {
        let copies = (found.copies ?? []).map { copy in
            copy == Self.ownCopy
                ? "\(copy) is a copy of admin.conf, and is renewed with it"
                : "\(copy) is a copy of admin.conf, and keeps the old certificate: copy it again"
        }
        return copies + (others.map { ["not renewed here: \($0)"] } ?? [])
    }

}
