import ClusterModel
import SSHTransport

/// Host keys that the operator got from a trusted source, to compare with the keys that the hosts offer.
enum VouchedHostKeys {
    enum Verdict: Equatable {
        /// These of the offered keys are on the list for this host.
        case agree([OfferedHostKey])
        case differ
        case notListed
    }

    /// Fingerprints by the host names on their lines, in lower case.
    case fingerprints([String: Set<HostKeyFingerprint>])
    case knownHosts(KnownHosts)

    /// Reads lines as `ssh-keygen -lf` prints them (`256 SHA256:… root@master1 (ED25519)`), or `master1 SHA256:…`.
    static func fingerprints(_ text: String, file: String) throws(OperatorMessage) -> VouchedHostKeys {
        var listed: [String: Set<HostKeyFingerprint>] = [:]
        for (index, line) in text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline).enumerated() {
            var words = line.split(whereSeparator: \.isWhitespace)
            guard let first = words.first, !first.hasPrefix("#") else { continue }
            func refusal(_ event: String, next: String) -> OperatorMessage {
                OperatorMessage(
                    .invalidInput,
                    at: "\(file):\(index + 1)",
                    event,
                    state: "Nothing was trusted",
                    next: next
                )
            }
            let advice = "write it as 'HOST SHA256:…'"
            guard let place = words.firstIndex(where: { $0.hasPrefix("SHA256:") }) else {
                throw refusal("there is no SHA256 fingerprint", next: advice)
            }
            let fingerprint: HostKeyFingerprint
            do { fingerprint = try HostKeyFingerprint(parsing: String(words[place])) } catch {
                throw refusal(error.text, next: error.next)
            }
            // ssh-keygen has the key's length first and its type last, and the comment between.
            words.remove(at: place)
            if place == 1, first.allSatisfy(\.isNumber) { words.removeFirst() }
            words.removeAll { $0.hasPrefix("(") || KnownHostsKey.types.contains(String($0)) }
            let names = words.flatMap { $0.split(separator: ",") }.map { name in
                name.split(separator: "@").last.map(String.init) ?? ""
            }
            guard !names.isEmpty else { throw refusal("no host is named beside the fingerprint", next: advice) }
            for name in names { listed[name.lowercased(), default: []].insert(fingerprint) }
        }
        return .fingerprints(listed)
    }

    /// Compares what `host` offers with what is listed under any of its names.
    func verdict(on offered: [OfferedHostKey], of host: Host) -> Verdict {
        let ssh = host.ssh
        switch self {
        case .fingerprints(let listed):
            let places = [ssh.address, host.clusterAddress, ssh.hostKeyAlias].compactMap(\.self)
            let names = ([host.name] + host.otherNames).map(\.text) + places + ["[\(ssh.address)]:\(ssh.port)"]
            let wanted = names.reduce(into: Set<HostKeyFingerprint>()) { $0.formUnion(listed[$1.lowercased()] ?? []) }
            guard !wanted.isEmpty else { return .notListed }
            let agreed = offered.filter { wanted.contains(HostKeyFingerprint(ofKey: $0.key)) }
            return agreed.isEmpty ? .differ : .agree(agreed)
        case .knownHosts(let hosts):
            let name = ssh.hostKeyAlias ?? ssh.address
            let verdicts = offered.map { key in
                let port = ssh.hostKeyAlias == nil ? ssh.port : 22
                return (key, hosts.verdict(forHost: name, port: port, keyType: key.type, key: key.key))
            }
            let agreed = verdicts.filter { $0.1 == .trusted }.map(\.0)
            if !agreed.isEmpty { return .agree(agreed) }
            let isListed = verdicts.contains { if case .unknown = $0.1 { false } else { true } }
            return isListed ? .differ : .notListed
        }
    }
}
