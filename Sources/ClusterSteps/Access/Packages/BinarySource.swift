import ClusterModel
package import RunEngine

/// Read-only access to a folder of Kubernetes' releases on the admin machine; the composition root provides it.
package protocol ReleaseFolders: Sendable {
    /// Nil if there is no such folder.
    func names(in folder: String) -> [String]?
    /// The file's bytes; throws an `OperatorMessage` if it cannot be opened.
    func open(_ path: String) throws -> any ByteSource
}

/// Where nodes without packages get Kubernetes: a URL, or a folder on the admin machine, laid out like the official releases.
///
/// Source: kubernetes.io "Download Kubernetes", and "Installing kubeadm" without a package manager.
struct BinarySource {
    static let official = "https://dl.k8s.io/release"

    let place: String
    private let host: HostName
    private let facts: any FactReader

    init(for host: HostName, _ facts: any FactReader) {
        place = facts.cluster.binaries ?? Self.official
        (self.host, self.facts) = (host, facts)
    }

    private var isFolder: Bool { place.hasPrefix("/") }

    private var advice: String {
        // sudo does not pass the login's variables on, so a proxy that works for the operator may be missing.
        let proxy = isFolder ? "" : ". If \(host) needs a proxy, add the line proxy = URL to /root/.curlrc there"
        return place == Self.official
            ? "check the version; without access to that site, set cluster.binaries in the inventory (Docs/Upgrade.md)\(proxy)"
            : "check the version and cluster.binaries; each binary needs its NAME.sha256 beside it (Docs/Upgrade.md)\(proxy)"
    }

    /// For plans.
    var description: String {
        place + (place.hasPrefix("http:") ? " (plain HTTP: the sums show damage, but not forgery)" : "")
    }

    /// The path or URL of each of these binaries that the host has not stored.
    private func missing(_ names: [String], _ version: KubernetesVersion) async throws -> [String: String] {
        let own = try await facts.read(StoredBinaries(), on: host)
        let folder = "\(place)/\(version.tag)/bin/linux/\(own.architecture)"
        return Dictionary(names.filter { !own.has($0, version) }.map { ($0, "\(folder)/\($0)") }) { $1 }
    }

    /// What would keep the host from getting these binaries; nil if nothing is known to.
    func lack(of names: [String], _ version: KubernetesVersion) async throws -> Obstacle? {
        for (name, file) in try await missing(names, version).sorted(by: { $0.key < $1.key }) {
            do { _ = try await sum(of: file) } catch let problem as OperatorMessage {
                return Obstacle("\(name) \(version) is not available: \(problem.event)", next: advice)
            }
        }
        return nil
    }

    /// Returns nil if the host cannot download yet, and throws if the binary or its sum is missing.
    private func sum(of file: String) async throws -> String? {
        if isFolder { _ = try facts.view((any ReleaseFolders).self).open(file) }
        guard let text = try await text(of: file + ".sha256") else { return nil }
        // The official files have the sum alone; sha256sum adds the name.
        guard let sum = text.firstMatch(of: /\b[0-9A-Fa-f]{64}\b/) else {
            throw OperatorMessage(.refused, "\(file).sha256 does not have a SHA-256")
        }
        return sum.0.lowercased()
    }

    private func text(of file: String) async throws -> String? {
        if isFolder {
            return String(decoding: try facts.view((any ReleaseFolders).self).open(file).read(upTo: 200), as: UTF8.self)
        }
        switch try await facts.read(ReleaseTexts([file]), on: host)[file] {
        case .text(let text): return text
        case .problem(let error): throw OperatorMessage(.refused, "\(host) cannot get \(file): \(error)")
        case .unknown, nil: return nil
        }
    }

    /// Refuses if the source does not tell.
    func newest(ofMinor minor: Int) async throws -> KubernetesVersion {
        let found: [String]
        var reason =
            isFolder ? "\(place) has no folder v1.\(minor).N" : "\(place)/stable-1.\(minor).txt does not name it"
        do {
            if isFolder {
                found = try facts.view((any ReleaseFolders).self).names(in: place) ?? []
            } else {
                let text = try await text(of: "\(place)/stable-1.\(minor).txt")
                if text == nil { reason = "\(host) has no curl" }
                found = text?.words ?? []
            }
        } catch let problem as OperatorMessage {
            (found, reason) = ([], problem.event)
        }
        let releases = found.compactMap { name in KubernetesVersion(name).flatMap { $0.tag == name ? $0 : nil } }
        if let newest = releases.filter({ $0.minor == minor }).max() { return newest }
        throw OperatorMessage.refusal("the newest patch of 1.\(minor) is not known: \(reason)", next: advice)
    }

    /// Puts the binaries among the verified downloads of the step's host; safe to repeat.
    static func fetch(_ names: [String], _ version: KubernetesVersion, in context: StepContext) async throws {
        let source = Self(for: context.target.name, context.freshFacts())
        let missing = try await source.missing(names, version)
        for name in names {
            var (sum, url, input) = ("", "", CommandInput.none)
            if let file = missing[name] {
                context.progress("fetching \(name) \(version)")
                guard let found = try await source.sum(of: file) else {
                    throw OperatorMessage(.stepFailed, "it has no curl to download \(file)", next: "install curl there")
                }
                sum = found
                if source.isFolder {
                    input = .stream(try context.service((any ReleaseFolders).self).open(file))
                } else {
                    url = file
                }
            }
            let result = try await context.connection.run(
                RemoteCommand(Script.fetchBinary, [version.description, name, sum, url]),
                input: input,
                limits: CommandLimits(deadline: PackageManager.timeout)
            )
            guard result.succeeded else {
                let origin = missing[name].map { " (from \($0))" } ?? ""
                throw OperatorMessage(.stepFailed, result.errorOutput.lastLine + origin, state: "It was not installed")
            }
        }
    }
}
