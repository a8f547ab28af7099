import ClusterModel
import ClusterSteps
import FoundationEssentials
import Manifests
import RunEngine
import ShippedRunbooks

/// Where runbooks come from: a file on disk overrides the runbook that is built into the binary.
struct RunbookSource: Sendable {
    let registry: StepRegistry
    private let folders: [String]

    init(_ surroundings: Surroundings, registry: StepRegistry) {
        self.registry = registry
        let named = surroundings.environment["ROLLBOOK_RUNBOOKS"] ?? ""
        folders =
            (named.isEmpty ? [] : [surroundings.absolute(named)])
            + [surroundings.absolute("Runbooks"), Self.systemFolder]
    }

    static let systemFolder = "/etc/rollbook/runbooks"
    /// The suffix of a built-in runbook's path.
    static let builtInMark = " (built in)"

    /// A runbook that was found.
    struct Entry: Sendable {
        let name: String
        /// The file, or nil for the one built in.
        let path: String?
        /// An operator named the file, so it is not found again by the runbook's name.
        var isNamedFile = false
        let runbook: Runbook
        /// The file's text.
        let bytes: [UInt8]

        /// Nil for a built-in runbook, and for an unchanged copy of one.
        var ownPath: String? { bytes == ShippedRunbooks.all[name] ? nil : path }

        /// Whether its name finds this runbook from any folder and with any environment.
        var isFoundFromAnywhere: Bool {
            let installed = "\(RunbookSource.systemFolder)/\(name).yaml"
            if path == nil || path == installed { return true }
            return bytes == ShippedRunbooks.all[name] && !FileManager.default.fileExists(atPath: installed)
        }
    }

    /// The runbooks that are built in, by name, whatever files this machine has.
    static func shipped() throws -> [Runbook] {
        try ShippedRunbooks.all.sorted { $0.key < $1.key }.map { name, bytes in
            try RunbookLoader.load(bytes, path: "\(name).yaml\(builtInMark)", catalogue: StepRegistry.shipped)
        }
    }

    /// Finds a runbook by name, or reads the file that is named.
    func find(_ name: String) throws -> Entry {
        if name.contains("/") || name.hasSuffix(".yaml") || name.hasSuffix(".yml") {
            var entry = try entry(name, try ManifestFile.read(name), path: name)
            entry.isNamedFile = true
            return entry
        }
        guard isSafeName(name) else { throw unknown(name) }
        for folder in folders {
            let path = "\(folder)/\(name).yaml"
            guard FileManager.default.fileExists(atPath: path) else { continue }
            return try entry(name, try ManifestFile.read(path), path: path)
        }
        guard let bytes = ShippedRunbooks.all[name] else { throw unknown(name) }
        return try entry(name, bytes, path: nil)
    }

    private func entry(_ name: String, _ bytes: [UInt8], path: String?) throws -> Entry {
        // An unchanged copy, as in a checkout, behaves like the original.
        let own = bytes == ShippedRunbooks.all[name] ? nil : path
        let runbook = try load(bytes, path: own ?? "\(name).yaml\(Self.builtInMark)")
        return Entry(name: name, path: path, runbook: runbook, bytes: bytes)
    }

    var names: [String] {
        var names = Set(ShippedRunbooks.all.keys)
        for folder in folders {
            let files = (try? FileManager.default.contentsOfDirectory(atPath: folder)) ?? []
            names.formUnion(files.filter { $0.hasSuffix(".yaml") }.map { String($0.dropLast(5)) })
        }
        return names.sorted()
    }

    private func unknown(_ name: String) -> OperatorMessage {
        // Operators type `upgrade` and `restore`, which are only parts of the names.
        let guesses =
            nearest(to: name, among: names).map { [$0] }
            ?? names.filter { $0.split(separator: "-").contains(name[...]) }
        let hint = guesses.isEmpty ? "" : "; did you mean '\(guesses.joined(separator: "' or '"))'?"
        return OperatorMessage(.usage, at: name, "no such runbook\(hint)", next: "rollbook runbooks")
    }

    private func load(_ bytes: [UInt8], path: String) throws -> Runbook {
        do { return try RunbookLoader.load(bytes, path: path, catalogue: registry) } catch {
            for diagnostic in error.diagnostics { Terminal.error(diagnostic.rendered) }
            throw CommandEnding(error.diagnostics)
        }
    }
}

extension RunbookSource {
    /// The built-in runbooks, each with those that it includes.
    static func shippedWhole() throws -> [(runbook: Runbook, whole: WholeRunbook)] {
        let all = try shipped()
        func find(_ name: String) throws -> Runbook {
            guard let found = all.first(where: { $0.name == name }) else {
                throw OperatorMessage(.fault, "a built-in runbook includes \(name), which is not built in")
            }
            return found
        }
        return try all.map { ($0, try WholeRunbook($0, including: find)) }
    }
}
