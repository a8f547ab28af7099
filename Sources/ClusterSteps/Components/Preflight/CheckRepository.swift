import ClusterModel
import RunEngine

/// `preflight.repository`: packages of Kubernetes come from a repository that still exists, with a key that is valid, and what is
/// wanted is available.
///
/// Only the host's own package lists are read; they are never refreshed. Source: kubernetes.io "Changing the Kubernetes
/// package repository"; the older repositories were frozen on 2023-09-13 and are gone since 2024.
struct CheckRepository: PreflightCheck {
    static let name = "repository"
    static let title = "Package repository"
    static let summary = "A working package repository has the wanted version"

    /// Lists older than this say little about what is available now.
    static let oldLists = 7

    @Parameter("must be available (default: what is installed)") var version: String?

    func facts(on target: StepTarget) -> [FactRequest] { [FactRequest(PackageSources(), on: target.name)] }

    func concerns(_ host: Host, in cluster: Cluster) -> Bool { host.role == .master || host.role == .worker }

    func assess(_ facts: any FactReader, on host: Host) async throws -> Assessment {
        let state = try await facts.read(PackageSources(), on: host.name)
        let given = version.flatMap { $0.isEmpty ? nil : $0 }
        if let given, !ParameterType.kubernetesVersion.accepts(given) {
            throw OperatorMessage(.usage, at: "version", "'\(given)' is not a valid Kubernetes version, such as 1.32.4")
        }
        let wanted = given.flatMap { ProgramVersion(in: $0) }
        let minor = wanted?.release ?? state.installed?.release ?? "1.NN"
        if let frozen = state.frozen.first {
            return .fail(
                "\(frozen) names a repository that is gone (apt.kubernetes.io, packages.cloud.google.com)",
                remedy: "replace it with https://pkgs.k8s.io/core:/stable:/v\(minor)/"
            )
        }
        if state.installed == nil, let binaries = await PlainBinaries(on: host.name, facts) {
            let source = BinarySource(for: host.name, facts)
            guard let wanted else {
                return .ok("it has plain binaries, and an upgrade takes them from \(source.place)")
            }
            let lack = try await source.lack(of: binaries.differing(from: wanted), wanted)
            return lack.map { .fail($0.text, remedy: $0.next) } ?? .ok("\(source.place) has the binaries of \(wanted)")
        }
        guard !state.sources.isEmpty else {
            let finding = "no repository of Kubernetes is configured (pkgs.k8s.io, or a mirror of it)"
            let remedy = "configure https://pkgs.k8s.io/core:/stable:/v\(minor)/"
            return wanted == nil ? .warn("\(finding); \(remedy)") : .fail(finding, remedy: remedy)
        }
        // One key signs all minors, but only the maintained ones serve it with its latest expiry date.
        let newestKey = "https://pkgs.k8s.io/core:/stable:/v\(KubernetesSupport.newestRelease)/deb/Release.key"
        if let key = state.missingKeys.first {
            return .fail(
                "the key \(key), which packages are verified with, is missing",
                remedy:
                    "curl -fsSL \(newestKey) | gpg --dearmor -o \(key)"
            )
        }
        if let key = state.expiredKeys.first {
            return .fail(
                "the key \(key) has expired",
                remedy:
                    "curl -fsSL \(newestKey) | gpg --dearmor --yes -o \(key)"
            )
        }
        let offered = state.offered.map(\.description).joined(separator: ", ")
        if let wanted, !state.offered.contains(wanted) {
            return .fail(
                offered.isEmpty
                    ? "kubeadm \(wanted) is not available: the package lists know no kubeadm"
                    : "kubeadm \(wanted) is not available, only \(offered)",
                remedy: state.releases.contains(wanted.release)
                    ? "refresh the package lists: \(state.refresh)"
                    : "switch the repository to v\(wanted.release), then \(state.refresh)"
            )
        }
        var warnings: [String] = []
        if wanted == nil, let installed = state.installed, !state.offered.contains(installed) {
            warnings.append(
                "the installed kubeadm \(installed) is no longer available (available: \(offered.isEmpty ? "none" : offered))"
            )
        }
        if let age = state.daysOld, age >= Self.oldLists {
            warnings.append("the package lists are \(age) days old; \(state.refresh)")
        }
        if !state.automatic.isEmpty, !state.unheld.isEmpty {
            warnings.append(
                "\(state.automatic.joined(separator: ", ")) upgrades packages automatically, and \(state.unheld.joined(separator: ", ")) not held"
            )
        }
        warnings += state.unreachable.map { "\($0) cannot be reached from here" }
        let through = state.hasProxy ? "; reached through a proxy, not tested" : ""
        return warnings.isEmpty
            ? .ok("\(state.sources.map(\.description).listed) offers kubeadm \(offered)\(through)")
            : .warn(warnings.joined(separator: "; ") + through)
    }
}

/// Where a host's packages of Kubernetes come from, and which are available by its own lists.
struct PackageSources: Fact {
    static let name = "host.repository"

    init() {}

    struct Value: Codable, Sendable, Hashable {
        let manager: String
        /// Addresses of repositories of Kubernetes that are enabled.
        let sources: [RepositoryURL]
        /// Files that name a repository that is gone.
        let frozen: [String]
        let missingKeys: [String]
        let expiredKeys: [String]
        /// Versions of kubeadm, newest first.
        let offered: [ProgramVersion]
        let installed: ProgramVersion?
        let daysOld: Int?
        /// Timers and services that upgrade by themselves.
        let automatic: [String]
        let unheld: [String]
        /// `host:port` that refused, or did not answer within 3 s.
        let unreachable: [String]
        let hasProxy: Bool

        /// Minors that the sources are of: `1.31`.
        var releases: [String] {
            sources.compactMap { source in
                source.description.split(separator: "/").last { $0.hasPrefix("v1.") }.map { String($0.dropFirst()) }
            }
        }

        var refresh: String {
            switch manager {
            case "dnf": "dnf makecache --refresh"
            case "zypper": "zypper refresh"
            default: "apt-get update"
            }
        }
    }

    /// Changes nothing: no list is refreshed, no lock taken, no key imported.
    var command: RemoteCommand {
        RemoteCommand(
            Script.packageSources
        )
    }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        let output = try SectionedOutput(complete: answer)
        func unique(_ list: [String]) -> [String] {
            var seen: Set<String> = []
            return list.filter { seen.insert($0).inserted }
        }
        let keys = try output.rows("keys").filter { $0.count == 2 }
        let automatic = try output.lines("automatic")
        return Value(
            manager: try output.line("manager"),
            sources: unique(try output.rows("sources").filter { $0.count > 1 }.map { $0[1] }).map { RepositoryURL($0) },
            frozen: unique(try output.rows("frozen").compactMap(\.first)),
            missingKeys: keys.filter { $0[0] == "missing" }.map { $0[1] },
            expiredKeys: keys.filter { $0[0] == "expired" }.map { $0[1] },
            offered: try output.lines("offered").compactMap(ProgramVersion.init(in:)),
            installed: try output.lines("installed").lazy.compactMap(ProgramVersion.init(in:)).first,
            daysOld: Int(try output.line("age")),
            automatic: automatic,
            unheld: automatic.isEmpty ? [] : try output.lines("unheld"),
            unreachable: try output.lines("dial"),
            hasProxy: try output.line("proxy") == "yes"
        )
    }

    /// The age of the lists, and whether a server answers just now, are not relied upon.
    func bound(_ value: Value) throws -> JSONValue? {
        try JSONValue(encoding: [
            "sources": value.sources.map(\.description), "frozen": value.frozen,
            "offered": value.offered.map(\.description),
            "badKeys": value.missingKeys + value.expiredKeys,
        ])
    }
}
