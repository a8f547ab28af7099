package import ClusterModel
import RunEngine

/// The certificate of the masters and etcd hosts that expires first, CAs included.
package struct CertificateExpiry: Codable, Sendable, Hashable {
    package let host: HostName
    package let path: String
    package let end: UTCMoment
    /// Whole days, rounded up, by the host's clock; 0 or less once it has expired.
    package let daysLeft: Int64
    /// The command that renews it.
    package let next: String

    /// Days before expiry on which a notification is sent.
    private static let reminders: [Int64] = [30, 14, 7, 3, 1, 0]

    /// The last reminder that is due; nil while none is.
    package var reminder: Int64? { Self.reminders.last { daysLeft <= $0 } }

    package var text: String {
        let when = daysLeft > 0 ? "expires in \(counted(Int(daysLeft), "day"))" : "has expired"
        return "\(path) on \(host) \(when) (\(end.date)); renew with: \(next)"
    }

    /// Ignores the kubelet's certificate, which may be short-lived and is renewed automatically.
    static func first(of masters: [(host: Host, value: HostCertificates.Value)], _ paths: ClusterPaths) -> Self? {
        masters.flatMap { host, found in
            let chains = (found.others ?? []).filter { !CheckCertificates.isDispensable($0) }
            return (found.certificates + chains).filter {
                $0.place != .served && !$0.path.hasPrefix("/var/lib/kubelet/")
                    && (host.has(.master) || $0.path.hasPrefix("\(paths.pki)/etcd/"))
            }.compactMap {
                certificate in
                certificate.notAfter.map {
                    Self(
                        host: host.name,
                        path: certificate.path,
                        end: $0,
                        daysLeft: ($0.seconds - found.now.seconds + 86399) / 86400,
                        next: CheckCertificates.remedy(for: [certificate], CheckCertificates.Renewal(found, paths))
                            ?? ""
                    )
                }
            }
        }.min { $0.end < $1.end }
    }

    /// Reads the expiry that a backup recorded, from the output of any step of its run.
    package static func noted(in output: JSONValue) -> Self? { try? output["certificates"]?.decode(Self.self) }
}
