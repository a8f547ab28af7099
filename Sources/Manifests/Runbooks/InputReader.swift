import ClusterModel
import RunEngine
import YAMLParser

/// Reads `inputs:` of a runbook, in the order of the file.
struct InputReader {
    static let typeWords =
        ["string", "integer", "boolean", "duration", "kubernetesVersion", "choice", "strings", "host", "hosts"]
        + InputForm.plain.map(\.word)

    private(set) var inputs: [RunbookInput] = []
    /// Where each input is declared.
    private(set) var marks: [(name: String, mark: Mark)] = []

    init(_ top: Section) {
        guard let section = top.section("inputs") else { return }
        for entry in section.allEntries() {
            guard isInputName(entry.key) else {
                top.log.error(
                    "'\(entry.key.shortened)' is not a valid input name: letters and digits, beginning with a letter",
                    at: entry.keyMark
                )
                continue
            }
            guard let declaration = Section(entry.value, path: "inputs.\(entry.key)", log: top.log) else { continue }
            // A declaration with mistakes still declares its name: uses of it are then not reported as well.
            let isShared = declaration.boolean("shared")?.value == true
            let input = isShared ? readShared(declaration, name: entry.key) : read(declaration, name: entry.key)
            inputs.append(input ?? RunbookInput(name: entry.key, type: .string, isRequired: true))
            marks.append((entry.key, entry.keyMark))
        }
        for (input, (_, mark)) in zip(inputs, marks) { checkNames(in: input, at: mark, top.log) }
    }

    private func checkNames(in input: RunbookInput, at mark: Mark, _ log: ProblemLog) {
        if let former = input.formerName {
            let isTaken = inputs.contains { $0.name == former || ($0.formerName == former && $0.name != input.name) }
            if isTaken || !isInputName(former) {
                log.error("'inputs.\(input.name).formerly' must be an input name that no other input has", at: mark)
            }
        }
        if let flag = input.declaredFlag {
            let isTaken = inputs.contains { $0.name != input.name && $0.flags.contains(flag) }
            if isTaken || RunbookInput.reservedFlags.contains(flag) {
                log.error("'inputs.\(input.name).flag': --\(flag) has another meaning already", at: mark)
            }
        }
        if let later = input.laterHops {
            let isList = inputs.contains { $0.name == later && $0.type == .strings }
            if !isList || input.type != .kubernetesVersion || inputs.count(where: { $0.laterHops != nil }) > 1 {
                log.error(
                    "'inputs.\(input.name).laterHops' must name an input of type strings",
                    at: mark,
                    suggestion: "it belongs to one input of type kubernetesVersion"
                )
            }
        }
        guard let source = input.leavesOut else { return }
        let namesHosts = inputs.contains { $0.name == source && [.string, .strings].contains($0.type) }
        if !namesHosts || (source != input.name && input.type != .boolean) {
            log.error(
                "'inputs.\(input.name).leavesOut' must name the input that has the hosts",
                at: mark,
                suggestion: "a string names itself; a boolean names a string"
            )
        }
    }

    private func read(_ section: Section, name: String) -> RunbookInput? {
        let log = section.log
        let typeNode = section.node("type")
        if typeNode == nil { section.missing("type") }
        let word = typeNode.flatMap { log.word($0, section.name("type"), of: Self.typeWords) }
        let required = section.boolean("required")
        let summary = section.string("summary")?.value.trimmedEnd
        let choices = section.strings("choices")
        if let word, word.value != "strings", (word.value == "choice") != section.has("choices") {
            log.error(
                word.value == "choice"
                    ? "'\(section.path)' is a choice, but 'choices' is missing"
                    : "'\(section.name("choices"))' belongs to 'type: choice' or 'type: strings' only",
                at: section.has("choices") ? section.keyMark("choices") : word.mark
            )
        } else if section.has("choices"), choices.isEmpty {
            log.error("'\(section.name("choices"))' names nothing to choose from", at: section.keyMark("choices"))
        }
        let form = form(section, type: word?.value, choices: choices.map(\.value))
        let type = form?.type ?? word.flatMap { parameterType($0.value, choices: choices.map(\.value)) }
        let written = section.node("default")
        let formerName = section.string("formerly")?.value
        let leavesOut = section.string("leavesOut")?.value
        let laterHops = section.string("laterHops")?.value
        let removesHost = section.boolean("removesHost")?.value ?? false
        let flag = section.string("flag")
        if let flag, flag.value.wholeMatch(of: /[a-z][a-z0-9]*(-[a-z0-9]+)*/) == nil {
            log.error(
                "'\(section.name("flag"))' must have lower-case letters, digits and '-'",
                at: flag.mark,
                suggestion: "write it without the leading dashes, such as drain-timeout"
            )
        }
        section.finish()
        checkRequired(required, in: section)
        guard let type else { return nil }
        let defaultText = written.flatMap { readDefault($0, section.name("default"), type, form, log) }
        var input = RunbookInput(
            name: name,
            type: type,
            isRequired: required?.value ?? false,
            defaultValue: defaultText,
            summary: summary
        )
        input.formerName = formerName
        input.leavesOut = leavesOut
        input.laterHops = laterHops
        input.removesHost = removesHost
        input.form = form
        input.declaredFlag = flag?.value
        return input
    }

    /// A runbook may require a shared input, or give it another default or summary.
    private func readShared(_ section: Section, name: String) -> RunbookInput? {
        let required = section.boolean("required")
        let summary = section.string("summary")?.value.trimmedEnd
        let written = section.node("default")
        section.finish()
        checkRequired(required, in: section)
        guard let shared = SharedInputs.all.first(where: { $0.name == name }) else {
            let names = SharedInputs.all.map(\.name).sorted()
            let hint = nearest(to: name, among: names).map { "did you mean '\($0)'?" }
            section.log.error(
                "there is no shared input '\(name)'",
                at: section.keyMark("shared"),
                suggestion: hint ?? "the shared inputs are \(names.joined(separator: ", "))"
            )
            return nil
        }
        let own = written.flatMap { readDefault($0, section.name("default"), shared.type, shared.form, section.log) }
        let isRequired = required?.value ?? false
        var input = RunbookInput(
            name: name,
            type: shared.type,
            isRequired: isRequired,
            defaultValue: isRequired ? nil : own ?? shared.defaultValue,
            summary: summary ?? shared.summary
        )
        (input.form, input.leavesOut, input.declaredFlag) = (shared.form, shared.leavesOut, shared.declaredFlag)
        return input
    }

    private func checkRequired(_ required: Located<Bool>?, in section: Section) {
        guard required?.value == true, section.has("default") else { return }
        section.log.error(
            "'\(section.path)' is required, so its default is never used",
            at: section.keyMark("default"),
            suggestion: "remove 'required' or 'default'"
        )
    }

    private func readDefault(
        _ node: YAMLNode,
        _ name: String,
        _ type: ParameterType,
        _ form: InputForm?,
        _ log: ProblemLog
    ) -> String? {
        if !node.isNothing, case .scalar("", _) = node.content {
            switch type {
            case .kubernetesVersion, .choice: return ""
            default: break
            }
        }
        guard let text = TypedValue.read(node, name, type: type, log: log)?.inputText else { return nil }
        refuseReference(in: text, name, at: node.mark, log: log)
        if !text.isEmpty, let flaw = form?.flaw(of: text) { log.error("'\(name)': \(flaw)", at: node.mark) }
        return text
    }

    /// What `type` and the keys that go with it ask of a value.
    private func form(_ section: Section, type: String?, choices: [String]) -> InputForm? {
        let among = section.string("among").flatMap { text -> HostSelector? in
            do { return try HostSelector(text.value) } catch {
                section.log.error("'\(section.name("among"))': \(error)", at: text.mark)
                return nil
            }
        }
        let mayBeGone = section.boolean("mayBeGone")?.value ?? false
        let minimum = section.integer("minimum", in: Int.min...Int.max)?.value
        guard let type else { return nil }
        let typesOfKeys = [
            ("among", ["host", "hosts"]), ("mayBeGone", ["host"]), ("removesHost", ["host"]), ("minimum", ["integer"]),
        ]
        for (key, types) in typesOfKeys where section.has(key) && !types.contains(type) {
            section.log.error(
                "'\(section.name(key))' belongs to \(types.map { "'type: \($0)'" }.joined(separator: " or ")) only",
                at: section.keyMark(key)
            )
        }
        return switch type {
        case "host": .host(among: among, mayBeGone: mayBeGone)
        case "hosts": .hosts(among: among)
        case "integer": minimum.map(InputForm.atLeast)
        case "strings": choices.isEmpty ? nil : .items(choices)
        default: InputForm.plain.first { $0.word == type }
        }
    }

    private func parameterType(_ word: String, choices: [String]) -> ParameterType? {
        switch word {
        case "string": .string
        case "integer": .integer
        case "boolean": .boolean
        case "duration": .duration
        case "kubernetesVersion": .kubernetesVersion
        case "choice": .choice(choices)
        case "strings": .strings
        default: nil
        }
    }

    private func isInputName(_ text: String) -> Bool {
        let bytes = Array(text.utf8)
        func isLetter(_ byte: UInt8) -> Bool { (0x61...0x7A).contains(byte | 0x20) }
        guard let first = bytes.first, isLetter(first), bytes.count <= 63 else { return false }
        return bytes.allSatisfy { isLetter($0) || (0x30...0x39).contains($0) }
    }
}
