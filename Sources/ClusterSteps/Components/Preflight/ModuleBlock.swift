/// A setting that keeps a kernel module from being loaded, as hardening guides write them.
///
/// Sources: modprobe.d(5), the kernel's parameters, and systemd-modules-load, which skips a module that is on a blacklist.
struct ModuleBlock: Codable, Sendable, Hashable {
    enum Kind: String, Codable, Sendable, Hashable {
        /// modprobe runs a command in place of loading the module.
        case replaced
        /// The module's name stands for no module.
        case alias
        /// modprobe loads the module, and the boot does not.
        case blacklist
        /// The kernel refuses the module.
        case refused
        /// The unit that loads modules at boot does not run.
        case maskedLoader
    }

    let kind: Kind
    let module: String
    /// Nil for the kernel's command line, and for the unit.
    let file: String?
    let text: String

    private static let loader = "systemd-modules-load.service"

    var finding: String {
        if kind == .maskedLoader { return "\(text) is masked, so no module is loaded at boot" }
        let when = kind == .blacklist ? " at boot" : ""
        return "\(file ?? "the kernel's command line") has `\(text)`, so \(module) is not loaded\(when)"
    }

    var remedy: String {
        if kind == .maskedLoader { return "systemctl unmask \(text)" }
        guard let file else { return "remove \(module) from `\(text)` in the boot loader's configuration, and reboot" }
        // A package's own file would come back with its next update.
        let name = file.split(separator: "/").last ?? ""
        return file.hasPrefix("/etc/")
            ? "remove `\(text)` from \(file)"
            : "copy \(file) to /etc/modprobe.d/\(name), and remove `\(text)` from the copy"
    }

    /// What blocks these modules, or the modules that they need.
    static func all(of modules: [String], in output: SectionedOutput) throws -> [ModuleBlock] {
        guard let first = modules.first else { return [] }
        let dependencies = try output.rows("depends").filter { modules.contains($0.first ?? "") }.flatMap {
            $0.dropFirst()
        }
        let rules = try output.rows("rules").compactMap(ModuleBlock.init(rule:))
        let parameters = try output.rows("command-line").joined().flatMap(blocks(ofParameter:))
        // A blacklist or an alias does not apply to a module that is loaded as the dependency of another.
        let blocks = (rules + parameters).filter { block in
            modules.contains(block.module)
                || [.replaced, .refused].contains(block.kind) && dependencies.map(canonical).contains(block.module)
        }
        guard try output.line("loader").hasPrefix("masked") else { return blocks }
        return blocks + [ModuleBlock(kind: .maskedLoader, module: first, file: nil, text: loader)]
    }

    private static func blocks(ofParameter text: String) -> [ModuleBlock] {
        let parts = text.split(separator: "=", maxSplits: 1)
        let kinds: [String: Kind] = ["modprobe.blacklist": .blacklist, "module_blacklist": .refused]
        guard parts.count == 2, let kind = kinds[canonical(String(parts[0]))] else { return [] }
        return parts[1].split(separator: ",").map {
            ModuleBlock(kind: kind, module: canonical(String($0)), file: nil, text: text)
        }
    }

    private static func canonical(_ name: String) -> String { name.replacing("-", with: "_") }
}

extension ModuleBlock {
    /// `words` are a file's path, and the words of one of its lines.
    private init?(rule words: [String]) {
        guard words.count >= 3 else { return nil }
        let rest = words.dropFirst(3)
        switch words[1] {
        case "blacklist": kind = .blacklist
        case "alias" where rest.first == "off" || rest.first == "null": kind = .alias
        // A command that loads the module after all only adds something to it.
        case "install" where !rest.contains { $0.hasSuffix("modprobe") || $0.hasSuffix("insmod") }: kind = .replaced
        default: return nil
        }
        module = Self.canonical(words[2])
        file = words[0]
        text = words.dropFirst().joined(separator: " ")
    }
}
