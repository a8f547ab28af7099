import ClusterModel

/// Merges messages, so that each cause is reported once, with every place where it occurred.
///
/// The messages of hosts that are down or refuse a key differ only in name and address, and count as one cause.
struct SharedCauses {
    private let hosts: [String: Host]

    init(_ cluster: Cluster) {
        hosts = Dictionary(cluster.hosts.map { ($0.name.text, $0) }) { first, _ in first }
    }

    /// The messages in their order, merged where they have the same cause.
    func merged(_ messages: [OperatorMessage]) -> [OperatorMessage] {
        groups(of: messages).map(merge)
    }

    /// A message for each host and cause; the remedy comes with the last of those that share it.
    func oneForEachHost(_ messages: [OperatorMessage]) -> [OperatorMessage] {
        groups(of: messages).flatMap { group in
            let hosts = Dictionary(grouping: group) { host(of: $0)?.name.text ?? $0.place ?? "" }
            let order = group.map { host(of: $0)?.name.text ?? $0.place ?? "" }.uniqued
            return order.map { name in
                let own = merge(hosts[name] ?? [])
                let next = name == order.last ? merge(group).next : nil
                return OperatorMessage(own.code, at: own.place, own.event, state: own.state, next: next)
            }
        }
    }

    /// The messages grouped by cause, in the order of each group's first message.
    func groups(of messages: [OperatorMessage]) -> [[OperatorMessage]] {
        var order: [OperatorMessage] = []
        var members: [OperatorMessage: [OperatorMessage]] = [:]
        for message in messages {
            let cause = cause(of: message)
            if members[cause] == nil { order.append(cause) }
            members[cause, default: []].append(message)
        }
        return order.map { members[$0] ?? [] }
    }

    private func merge(_ group: [OperatorMessage]) -> OperatorMessage {
        guard group.count > 1 else { return group[0] }
        let places = group.compactMap(\.place).map { $0.split(separator: "/", maxSplits: 1).map(String.init) }
        let names = places.compactMap(\.first).uniqued
        let steps = Set(places.map { $0.count > 1 ? $0[1] : "" })
        var place = names.allSatisfy { hosts[$0] != nil } ? hostList(names) : names.joined(separator: ", ")
        if steps.count == 1, let step = steps.first, !step.isEmpty {
            place = names.count == 1 ? "\(place)/\(step)" : "\(step) on \(place)"
        }
        let cause = cause(of: group[0])
        let unnamed = group.map { withoutNames($0) }
        /// The part of the message that is true for every host of the group.
        func common<Text: Hashable>(_ part: KeyPath<OperatorMessage, Text>) -> Text {
            let alike = [group, unnamed].first { Set($0.map { $0[keyPath: part] }).count == 1 }
            return (alike?[0] ?? cause)[keyPath: part]
        }
        // The HOST mark is only for comparing. If it would be printed, use the first host as an example.
        func isGeneral(_ text: String) -> Bool { text.contains("HOST") && !group[0].description.contains("HOST") }
        let event = common(\.event).replacing(#/ \(HOST(:\d+)?\)/#, with: "")
        return OperatorMessage(
            cause.code,
            at: place.isEmpty ? nil : place,
            isGeneral(event) ? "as on \(names.first ?? ""): \(group[0].event)" : event,
            state: common(\.state).map { isGeneral($0) ? group[0].state ?? $0 : $0 },
            next: common(\.next).map { remedy($0, for: names, as: group[0].next ?? "") }
        )
    }

    /// One remedy that can be typed as it is: for all hosts if the command takes a selector, else for the first host as an example.
    private func remedy(_ general: String, for names: [String], as first: String) -> String {
        guard let example = names.first else { return general }
        let selector = names.count == hosts.count ? "all" : names.joined(separator: ":")
        let whole =
            names.count > 10 && selector != "all" ? general : general.replacing("--on HOST", with: "--on \(selector)")
        guard whole.contains("HOST") || whole.contains("SHA256:…") else { return whole }
        return "for each host, as for \(example): \(first)"
    }

    /// The message without its place and without what is the host's own: its names, its addresses, and its keys.
    func cause(of message: OperatorMessage) -> OperatorMessage {
        withoutNames(message).mapping { text in
            // A regular expression is compiled at each use, and a plan can have a message for each of 100,000 steps.
            text.contains("SHA256:") ? text.replacing(#/SHA256:[A-Za-z0-9+\/=]+/#, with: "SHA256:…") : text
        }
    }

    private func withoutNames(_ message: OperatorMessage) -> OperatorMessage {
        let name = host(of: message)?.name
        return message.mapping { text in name.map { withoutNames(of: $0, in: text) } ?? text }
    }

    /// A text with a mark in place of a host's names and addresses, to compare it with what is said of another host.
    func withoutNames(of host: HostName, in text: String) -> String {
        (hosts[host.text]?.ownNames ?? []).reduce(text) { $0.replacingWord($1, with: "HOST") }
    }

    private func host(of message: OperatorMessage) -> Host? {
        message.place?.split(separator: "/").first.flatMap { hosts[String($0)] }
    }
}

extension Host {
    /// The names and addresses of this host, the longest first.
    fileprivate var ownNames: [String] {
        [name.text, ssh.address, clusterAddress].uniqued.filter { !$0.isEmpty }.sorted {
            ($0.count, $0) > ($1.count, $1)
        }
    }
}

extension OperatorMessage {
    /// The message without its place, its texts changed.
    fileprivate func mapping(_ change: (String) -> String) -> OperatorMessage {
        OperatorMessage(code, change(event), state: state.map(change), next: next.map(change))
    }
}

extension String {
    /// The text with a mark in place of each whole-word match.
    fileprivate func replacingWord(_ word: String, with mark: String) -> String {
        func isBound(_ character: Character?) -> Bool {
            character.map { !$0.isLetter && !$0.isNumber && $0 != "-" && $0 != "_" } ?? true
        }
        var result = ""
        var rest = self[...]
        while let range = rest.firstRange(of: word) {
            let before = range.lowerBound == startIndex ? nil : self[index(before: range.lowerBound)]
            let after = range.upperBound == endIndex ? nil : self[range.upperBound]
            result += rest[..<range.lowerBound] + (isBound(before) && isBound(after) ? mark : word)
            rest = rest[range.upperBound...]
        }
        return result + rest
    }
}
