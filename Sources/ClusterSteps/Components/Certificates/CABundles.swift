import ClusterModel
import Cryptography

/// The files that only say whom a process trusts, in which an old CA may stay beside the one in use.
struct CABundles {
    typealias Entry = (certificate: HostCertificates.Certificate, fields: X509Certificate?)

    /// The files that no known flag names as a process's own certificate.
    let paths: [String]
    let pki: String
    let now: UTCMoment

    /// The certificates, with the further CAs of each bundle marked as such.
    func marking(_ entries: [Entry]) -> [HostCertificates.Certificate] {
        var marked = entries.map(\.certificate)
        let leaves = entries.filter { $0.certificate.place != .leftover }.compactMap(\.fields).filter { !$0.isCA }
        func signed(_ leaf: X509Certificate, by index: Int) -> Bool {
            entries[index].fields.map(leaf.namesAsIssuer) ?? false
        }
        for path in paths {
            let all = marked.indices.filter { marked[$0].path == path && [.file, .chain].contains(marked[$0].place) }
            // A file that begins with a leaf is that leaf's chain, whatever names it.
            guard let first = all.first, entries[first].fields?.isCA == true else { continue }
            let valid = all.filter { index in marked[index].notAfter.map { $0 > now } ?? false }
            // The order means nothing to a client, but kubeadm signs with the first certificate of its own CAs.
            let longest = valid.max { entries[$0].fields?.notAfter ?? 0 < entries[$1].fields?.notAfter ?? 0 }
            let main = isOfKubeadm(path) ? first : longest ?? first
            for index in all {
                let isOnlyIssuer = leaves.contains { leaf in
                    signed(leaf, by: index) && !valid.contains { $0 != index && signed(leaf, by: $0) }
                }
                let isNeeded = index == main || isOnlyIssuer
                marked[index].place = index == main ? .file : .chain
                marked[index].isFurtherCA = isNeeded ? nil : true
            }
        }
        return marked
    }

    private func isOfKubeadm(_ path: String) -> Bool {
        ["ca.crt", "front-proxy-ca.crt", "etcd/ca.crt"].contains { path == "\(pki)/\($0)" }
    }
}
