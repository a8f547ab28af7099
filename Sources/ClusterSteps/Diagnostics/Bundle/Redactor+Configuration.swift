import ClusterModel
import FoundationEssentials

/// Redacts configuration files with allowlists, because a secret in them can have any name; comments are always removed.
extension Redactor {
    /// The HAProxy keywords whose arguments are kept.
    private static let ofHAProxy: Set<String> = HAProxyBackends.sectionKinds.union([
        "balance", "bind", "ca-base", "chroot", "crt-base", "errorfile", "monitor-uri", "ssl-default-bind-ciphers",
        "ssl-default-bind-ciphersuites", "ssl-default-bind-options", "daemon", "default-server", "default_backend",
        "group", "log", "maxconn", "mode",
        "nbthread",
        "no", "retries", "server", "server-template", "timeout",
    ])
    /// The keywords whose first arguments are kept, with the number of those arguments.
    private static let ofHAProxyInPart = [
        "option": 3, "use_backend": 1, "stats": 1, "http-check": 1, "tcp-check": 1, "user": 1,
    ]
    private static let ofKeepalived: Set = [
        "advert_int", "auth_type", "fall", "include", "interface", "interval", "nopreempt", "preempt_delay", "priority",
        "rise",
        "router_id", "script_user", "state", "timeout", "unicast_src_ip", "version", "virtual_router_id",
        "vrrp_instance",
        "vrrp_script", "vrrp_sync_group", "weight",
    ]

    /// The files of components whose flags are known; any other binary may take a password under any name.
    private static let knownFiles = Set(
        ControlPlaneSettings.Component.allCases.map { "manifests/\($0.program).yaml" } + ["kubelet/kubeadm-flags.env"]
    )
    /// kube-vip's settings.
    private static let harmlessVariables: Set = [
        "address", "cp_namespace", "vip_address", "vip_interface", "vip_leasename",
    ]

    /// An item's lines after the first pass.
    mutating func redactedLines(of item: BundleItem) -> [[UInt8]] {
        let texts: [String]
        knowsFlags = Self.knownFiles.contains(item.name)
        switch item.kind {
        case .journal, .container, .events: return redactedLog(item)
        case .state, .nginx: return item.lines.map { redacted($0) }
        case .document: texts = document(item.lines.map(\.text).asText)
        case .flags:
            texts = arguments(
                Self.code(item.lines, comments: "#").flatMap { $0 }.map { $0.filter { $0 != "\"" } },
                hasProgram: false
            )
        case .haproxy: texts = Self.code(item.lines, comments: "#").map { haproxy($0) }
        case .keepalived: texts = Self.code(item.lines, comments: "#!").map { keepalived($0) }
        }
        return texts.map { Array($0.utf8) }
    }

    /// The words of each non-empty line, without comments, which start only at the beginning of a word.
    private static func code(_ lines: [[UInt8]], comments: String) -> [[String]] {
        lines.map { Array($0.text.words.prefix { !comments.contains($0.first ?? " ") }) }.filter { !$0.isEmpty }
    }

    private mutating func keeping(_ count: Int, of words: [String]) -> String {
        let kept = redacted(words.prefix(count).joined(separator: " "))
        guard words.count > count else { return kept }
        let isCertain = words.prefix(count).contains(where: SecretSigns.isSecretName)
        return kept + " " + withheld(words.dropFirst(count).joined(separator: " "), isCertain: isCertain)
    }

    private mutating func haproxy(_ words: [String]) -> String {
        let indent = HAProxyBackends.sectionKinds.contains(words[0]) ? "" : "    "
        let isOpen =
            Self.ofHAProxy.contains(words[0])
            || [["stats", "socket"], ["stats", "timeout"], ["stats", "refresh"], ["http-check", "expect"]].contains(
                where: words.starts
            )
        return indent + keeping(isOpen ? words.count : 1 + (Self.ofHAProxyInPart[words[0]] ?? 0), of: words)
    }

    private mutating func keepalived(_ words: [String]) -> String {
        let isAddress = IPAddress(String(words[0].prefix { $0 != "/" })) != nil
        let isStructure = words.count == 2 && words[1] == "{"
        if words.count == 1, let sign = words[0].firstIndex(of: "=") {
            return words[0][...sign]
                + withheld(
                    String(words[0][sign...].dropFirst()),
                    isCertain: SecretSigns.isSecretName(words[0][..<sign])
                )
        }
        if isAddress || isStructure || Self.ofKeepalived.contains(words[0]) { return keeping(words.count, of: words) }
        // For a script, keep only the name of the executable.
        return keeping(words[0] == "script" || words[0].hasPrefix("notify") ? 2 : 1, of: words)
    }

    /// Redacts a YAML file and returns it as JSON.
    ///
    /// If the file is not valid YAML, the result has only the parse error, because secrets in the file cannot be identified.
    private mutating func document(_ text: String) -> [String] {
        do {
            let encoder = JSONEncoder()
            encoder.outputFormatting = [.prettyPrinted, .sortedKeys, .withoutEscapingSlashes]
            return String(decoding: try encoder.encode(redacted(try JSONValue(yaml: text), at: [])), as: UTF8.self)
                .lines
        } catch {
            for line in text.lines { _ = redacted(line) }
            return ["# Left out: \(redacted((error as? OperatorMessage)?.event ?? "it cannot be read"))"]
        }
    }

    private mutating func redacted(_ value: JSONValue, at path: [String]) -> JSONValue {
        switch value {
        case .array(let items) where path.last == "command" || path.last == "args":
            return .array(
                arguments(items.map { $0.stringValue ?? "" }, hasProgram: path.last == "command").map(JSONValue.string)
            )
        case .array(let items): return .array(items.map { redacted($0, at: path) })
        case .object(let fields):
            var result: [String: JSONValue] = [:]
            for (key, inner) in fields {
                // The name beside the value of a variable or header decides whether the value is secret.
                let name = key == "value" ? [fields["name"]?.stringValue ?? ""] : []
                result[key] = redacted(inner, at: path + [key] + name)
            }
            return .object(result)
        case .string(let text):
            let name = path.last ?? ""
            let isFree =
                path.contains("value") || path.contains("staticPodURLHeader")
                || path.contains("annotations") && !name.hasPrefix("kubeadm.kubernetes.io/")
            let isSecret = SecretSigns.isSecretName(name)
            let isNumber = text.count < 6 && Int(text) != nil || IPAddress(text) != nil
            guard isFree && !isNumber && !Self.harmlessVariables.contains(name) || isSecret,
                !SecretSigns.isPlain(Array(text.utf8))
            else {
                return .string(redacted(text))
            }
            return .string(withheld(text, isCertain: isSecret))
        default: return value
        }
    }

    /// A flag keeps its value unless its name or the value itself looks secret.
    ///
    /// Any other argument may be a script or a password.
    private mutating func arguments(_ words: [String], hasProgram: Bool) -> [String] {
        words.indices.map { index in
            let word = words[index]
            if word.wholeMatch(of: /[A-Z_]+_ARGS=|([A-Z_]+_ARGS=)?--[\w.-]+/) != nil { return word }
            if let flag = word.wholeMatch(of: /((?:[A-Z_]+_ARGS=)?(--[\w.-]+)=)(.*)/.dotMatchesNewlines()) {
                return flag.1 + value(String(flag.3), of: flag.2)
            }
            if index > 0, words[index - 1].hasPrefix("--"), !words[index - 1].contains("=") {
                return value(word, of: words[index - 1][...])
            }
            let isOption = word.count == 2 && word.hasPrefix("-")
            return isOption || index == 0 && hasProgram && word.words.count == 1 ? word : withheld(word)
        }
    }

    private mutating func value(_ text: String, of flag: Substring) -> String {
        if SecretSigns.isPlain(Array(text.utf8)) { return text }
        if SecretSigns.isSecretName(flag) { return withheld(text, isCertain: true) }
        let isPlain = text.wholeMatch(of: /\/[\w.\/-]*|[0-9]{1,5}[a-z]{0,2}/) != nil || IPAddress(text) != nil
        guard knowsFlags || isPlain else { return withheld(text) }
        // Host and cipher names also mix letters and digits, but in a single case and with the digits at the end.
        let pieces = text.hasPrefix("/") ? [] : text.split { !$0.isLetter && !$0.isNumber }
        let looksRandom = pieces.contains { $0.count >= 8 && $0.drop(while: \.isLetter).contains(where: \.isLetter) }
        return looksRandom && !text.contains("://") ? withheld(text) : redacted(text)
    }
}
