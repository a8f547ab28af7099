package import ClusterModel
import Cryptography
package import RunEngine

/// Every certificate of a host that Kubernetes or etcd uses, both in files and as served.
package struct HostCertificates: Fact {
    package static let name = "host.certificates"

    /// The folder of certificates, and the folder of kubeconfigs and manifests.
    package let pki: String
    package let kubernetes: String
    /// Where etcd listens for its peers; empty to look at files only.
    package let address: String

    package init(paths: ClusterPaths, address: String) {
        pki = paths.pki
        kubernetes = paths.kubernetes
        self.address = address
    }

    package struct Certificate: Codable, Sendable, Hashable {
        package enum Place: String, Codable, Sendable, Hashable {
            /// A file of its own.
            case file
            /// Within a kubeconfig.
            case kubeconfig
            /// Served by a process.
            case served
            /// After the first certificate of a file: an intermediate CA, or another trusted CA.
            case chain
            /// In a file in kubeadm's folder that no configuration refers to.
            case leftover
        }

        package internal(set) var place: Place
        /// The file; for a served certificate, the file that it should match.
        package let path: String
        /// Only for a served certificate.
        package let port: Int?
        /// Both dates are nil if the content cannot be read as a certificate.
        package let notBefore: UTCMoment?
        package let notAfter: UTCMoment?
        package let fingerprint: String
        package let issuer: String
        /// True for a further CA in a file that only says whom a process trusts; else nil.
        package var isFurtherCA: Bool?
    }

    /// A process that keeps in memory what was in its kubeconfig when it started.
    package struct Client: Codable, Sendable, Hashable {
        package let process: String
        package let kubeconfig: String
        /// Seconds by which the file is newer than the process; negative when it is older.
        package let newerBy: Int64
    }

    package struct Value: Codable, Sendable, Hashable {
        /// Without openssl, no server was asked for its certificate.
        package let hasOpenSSL: Bool
        /// The host's own clock, which its processes use to check validity.
        package let now: UTCMoment
        package let certificates: [Certificate]
        /// Files that a kubeconfig or a manifest names and that do not exist, with what names them.
        package let missing: [String: String]
        package let clients: [Client]
        /// Names of the CAs whose key is here, such as `ca` and `etcd/ca`: without it nothing is renewed here.
        package let authorities: [String]
        /// The run of an unfinished renewal here, after which processes may still use the old certificates; nil for none.
        package var unfinished: String?
        /// Users' kubeconfigs that are copies of admin.conf, with the same certificate; nil for none.
        package var copies: [String]?
        /// Certificates with the place `chain` or `leftover`, which no renewal replaces; nil for none.
        package var others: [Certificate]?
    }

    /// Servers are asked for 5 s at most; of a file, only the certificate blocks leave the host.
    package var command: RemoteCommand {
        RemoteCommand(Script.hostCertificates, [pki, kubernetes, address]).using(.flags(in: kubernetes))
    }

    package func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        let output = try SectionedOutput(complete: answer)
        guard let now = Int64(try output.line("now")) else { throw IncompleteAnswer(section: "now") }
        let served = Self.certificates(try output.lines("served")).map(\.certificate).sorted {
            ($0.port ?? 0) < ($1.port ?? 0)
        }
        // Earlier releases recorded neither part.
        let copies = (try? output.lines("copies")) ?? []
        let missing = try output.rows("missing").filter { $0.count == 2 }.map { ($0[0], $0[1]) }
        let bundles = CABundles(paths: (try? output.lines("bundles")) ?? [], pki: pki, now: UTCMoment(seconds: now))
        let inFiles = bundles.marking(Self.certificates(try output.lines("files")))
        let others = inFiles.filter { $0.place == .chain || $0.place == .leftover }
        return Value(
            hasOpenSSL: try !output.lines("openssl").isEmpty,
            now: UTCMoment(seconds: now),
            certificates: inFiles.filter { !others.contains($0) } + served,
            missing: Dictionary(missing) { first, _ in first },
            clients: Self.clients(try output.rows("clients")),
            authorities: try output.lines("keys").map { key in
                String((key.hasPrefix(pki + "/") ? key.dropFirst(pki.count + 1) : key[...]).dropLast(".key".count))
            },
            unfinished: (try? output.lines("unfinished"))?.first,
            copies: copies.isEmpty ? nil : copies,
            others: others.isEmpty ? nil : others
        )
    }

    /// Keeps only the newest instance of each process, because a container that is being replaced may still be there.
    private static func clients(_ rows: [[String]]) -> [Client] {
        var found: [String: Client] = [:]
        for row in rows {
            guard row.count == 3, let newer = Int64(row[2]), newer < found[row[0]]?.newerBy ?? .max else { continue }
            found[row[0]] = Client(process: row[0], kubeconfig: row[1], newerBy: newer)
        }
        return found.values.sorted { $0.process < $1.process }
    }

    /// Parses headings (`file PATH`, `kubeconfig PATH`, `served PORT PATH` and so on), each followed by its certificates in PEM, if any.
    private static func certificates(_ lines: [String]) -> [CABundles.Entry] {
        var texts: [(heading: Heading, blocks: [String])] = []
        for line in lines {
            if let heading = Heading(line) {
                texts.append((heading, []))
            } else if let last = texts.indices.last {
                if line.contains("-----BEGIN") { texts[last].blocks.append("") }
                guard let block = texts[last].blocks.indices.last else { continue }
                texts[last].blocks[block] += "\(line)\n"
            }
        }
        return texts.flatMap { heading, blocks -> [CABundles.Entry] in
            let chain = heading.place == .file ? Array(blocks.dropFirst()) : []
            return [heading.certificate(blocks.first ?? "", as: heading.place)]
                + chain.map { heading.certificate($0, as: .chain) }
        }
    }

    private struct Heading {
        let place: Certificate.Place
        let path: String
        let port: Int?

        init?(_ line: String) {
            let words = line.split(separator: " ", maxSplits: 1)
            guard words.count == 2, let place = Certificate.Place(rawValue: String(words[0])) else { return nil }
            let rest = words[1].split(separator: " ", maxSplits: 1)
            let hasPort = place == .served && rest.count == 2
            self.place = place
            path = String(hasPort ? rest[1] : words[1])
            port = hasPort ? Int(rest[0]) : nil
        }

        func certificate(_ pem: String, as place: Certificate.Place) -> CABundles.Entry {
            let read = X509Certificate(pem: pem)
            let pairs = (read?.fingerprint ?? []).map { [$0].hexadecimal.uppercased() }
            let certificate = Certificate(
                place: place,
                path: path,
                port: port,
                notBefore: read.map { UTCMoment(seconds: $0.notBefore) },
                notAfter: read.map { UTCMoment(seconds: $0.notAfter) },
                fingerprint: pairs.joined(separator: ":"),
                issuer: read?.issuer ?? ""
            )
            return (certificate, read)
        }
    }

    /// Plans are not bound to this fact: no change is based on it, and its clock differs at every reading.
    package func bound(_ value: Value) throws -> JSONValue? { nil }
}
