extension RunbookInput {
    /// The options of `plan`, `run` and `schedule` themselves, which win over an input of the same name.
    package static let reservedFlags: Set = [
        "answer", "at", "check", "dry-run", "every", "format", "help", "inventory", "junit", "on", "only", "out",
        "output",
        "parallel", "program", "progress", "quiet", "require-mount", "set", "skip", "state-dir", "take-over", "verbose",
        "without", "yes",
    ]

    /// The flag without its dashes: the declared one, or else `drain-timeout` for `drainTimeout`.
    package var flag: String { declaredFlag ?? Self.flag(of: name) }

    /// Every flag that sets this input; the help shows only the first.
    package var flags: [String] { [flag, Self.flag(of: name)] + [formerName.map(Self.flag)].compactMap(\.self) }

    /// How a command line sets this input: `--drain-timeout DURATION`.
    package var usage: String {
        guard !Self.reservedFlags.contains(flag) else { return "--set \(name)=\(placeholder)" }
        guard type == .boolean else { return "--\(flag) \(placeholder)" }
        return defaultValue == "true" ? "--no-\(flag)" : "--\(flag)"
    }

    /// Whether the value is a list with commas, so that its flag may be repeated.
    package var isList: Bool { type == .strings || leavesOut == name }

    private var placeholder: String {
        switch (form, type) {
        case (.backupId, _): "ID"
        case (.window, _): "FROM-TO"
        case (.dnsName, _): "NAME"
        case (.imageTag, _): "TAG"
        case (.percentage, _): "PERCENT"
        case (_, .integer): "NUMBER"
        case (_, .kubernetesVersion): "VERSION"
        case (_, .boolean): "true|false"
        case (_, .choice(let words)): words.joined(separator: "|")
        case _ where isList: "LIST"
        case (nil, .string) where name == "confirm": "CLUSTER"
        case (nil, .string): flag.split(separator: "-").last?.uppercased() ?? "TEXT"
        default: typeWord.uppercased()
        }
    }

    /// A run of capitals is one word: `otherCA` becomes `other-ca`.
    private static func flag(of name: String) -> String {
        var flag = ""
        for (previous, letter) in zip("-" + name, name) {
            if letter.isUppercase, previous.isLowercase || previous.isNumber { flag += "-" }
            flag += letter.lowercased()
        }
        return flag
    }
}
