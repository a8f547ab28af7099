import ClusterModel
import Cryptography

/// The values of the `%` tokens of the client configuration (ssh_config(5) "TOKENS"), and of `~` and `${NAME}`.
package struct SSHConfigurationTokens: Sendable {
    /// A text that cannot be expanded, as a sentence without its full stop.
    package struct Problem: Error, Sendable, Hashable {
        package let text: String
    }

    private let client: SSHConfigurationClient
    /// The name or address that is connected to, for `%h`.
    private let host: String
    private let port: String
    /// The name of the user on the host, for `%r`.
    private let user: String
    /// The name as it was given, for `%n`.
    private let alias: String
    /// The name under which the host key is listed, for `%k`.
    private let keyAlias: String

    /// The values for a host of which `entry` is known.
    package init(_ entry: SSHConfigurationEntry, client: SSHConfigurationClient) {
        self.client = client
        host = entry.hostName
        port = String(entry.port ?? 22)
        user = entry.user ?? client.user
        alias = entry.alias
        keyAlias = entry.hostKeyAlias ?? entry.alias
    }

    /// The path that `template` stands for: first `~`, then tokens and variables, as OpenSSH does it.
    package func path(_ template: String) throws(Problem) -> String {
        var text = template
        if template == "~" || template.hasPrefix("~/") {
            text = client.home + template.dropFirst()
        } else if template.hasPrefix("~") {
            throw Problem(text: "'\(template)': ~user is not supported; write the path out")
        }
        return try Self.replace(in: text, token: known, variable: { client.environment[$0] })
    }

    /// A command with all tokens replaced: that of a `Match exec`.
    func condition(_ template: String) throws(Problem) -> String { try Self.replace(in: template, token: known) }

    /// A ProxyCommand, or the name of a jump host, with the tokens that are allowed there.
    package func proxy(_ template: String) throws(Problem) -> String {
        try Self.replace(in: template, token: { "hknpr".contains($0) ? known($0) : nil })
    }

    private func known(_ token: Character) -> String? {
        switch token {
        case "d": client.home
        case "u": client.user
        case "i": String(client.userID)
        case "l": client.machine
        case "L": String(client.machine.prefix { $0 != "." })
        case "r": user
        case "h": host
        case "p": port
        case "n": alias
        case "k": keyAlias
        case "C": hexadecimalDigest(of: client.machine + host + port + user)
        default: nil
        }
    }

    private func hexadecimalDigest(of text: String) -> String {
        HashAlgorithm.sha1.hash(data: Array(text.utf8)).hexadecimal
    }

    /// The value of a HostName, in which only `%h`, the alias, and `%%` are allowed; with others it stays as it is.
    static func hostName(_ template: String, alias: String) -> String {
        (try? replace(in: template, token: { $0 == "h" ? alias : nil })) ?? template
    }

    /// Whether a HostName can be expanded at all.
    static func isHostName(_ template: String) -> Bool {
        (try? replace(in: template, token: { $0 == "h" ? "" : nil })) != nil
    }

    /// Replaces `%x` by the value of `x`, `%%` by `%`, and `${NAME}` where variables are allowed.
    private static func replace(
        in text: String,
        token value: (Character) -> String?,
        variable: ((String) -> String?)? = nil
    ) throws(Problem) -> String {
        var replaced = ""
        var rest = text[...]
        while let sign = rest.firstIndex(where: { $0 == "%" || $0 == "$" && variable != nil }) {
            replaced += rest[..<sign]
            let isToken = rest[sign] == "%"
            rest = rest[rest.index(after: sign)...]
            if isToken {
                let token = rest.popFirst()
                guard let text = token.flatMap({ $0 == "%" ? "%" : value($0) }) else {
                    throw Problem(text: "'\(text)': %\(token.map(String.init) ?? "") is not a token that is known here")
                }
                replaced += text
            } else if rest.first == "{", let end = rest.firstIndex(of: "}") {
                let name = String(rest[rest.index(after: rest.startIndex)..<end])
                guard let text = variable?(name) else { throw Problem(text: "'\(text)': \(name) is not set") }
                replaced += text
                rest = rest[rest.index(after: end)...]
            } else {
                replaced += "$"
            }
        }
        return replaced + rest
    }
}
