import ClusterModel
import RunEngine

/// Which package repositories of Kubernetes a host is configured for, and which versions its own lists have available.
struct KubernetesRepository: Fact {
    static let name = "kubernetes.repository"
    /// A plan relies on whether this version is available, not on the entries, which an interrupted attempt may have changed.
    let version: KubernetesVersion?

    init(for version: KubernetesVersion? = nil) { self.version = version }

    struct Entry: Codable, Sendable, Hashable {
        let file: String
        let url: RepositoryURL
        /// 32 of `v1.32`; nil for an entry that names no minor.
        let minor: Int?
        /// The file of the key for apt, its address for others; nil for none.
        let key: String?
        /// Name of the repository within a `.repo` file.
        let id: String?
        /// The suite or component of apt, if it names the minor.
        var suite: String?

        /// As a plan shows it.
        var place: String { url.description + (suite.map { " \($0)" } ?? "") }
    }

    struct Value: Codable, Sendable, Hashable {
        let manager: PackageTool?
        let entries: [Entry]
        /// Versions of kubeadm that can be installed now, without asking a server.
        let offered: [KubernetesVersion]

        /// The entry to change for a minor version: the newest that is not above it, else the oldest, else one without a version.
        func entry(toward minor: Int) -> Entry? {
            let named = entries.filter { $0.minor != nil }
            let below = named.filter { ($0.minor ?? 0) <= minor }
            return below.max { ($0.minor ?? 0) < ($1.minor ?? 0) } ?? named.min { ($0.minor ?? 0) < ($1.minor ?? 0) }
                ?? entries.first
        }

        /// Where the host would get the packages of a minor; `given` takes the place of its own address.
        func place(ofMinor minor: Int, at given: RepositoryURL? = nil) -> String {
            let entry = entry(toward: minor)
            let address = (given ?? entry?.url ?? .official(manager ?? .apt)).ofMinor(minor)
            return address.description + (entry?.suite.map { " " + RepositoryURL.word($0, ofMinor: minor) } ?? "")
        }
    }

    var command: RemoteCommand {
        RemoteCommand(Script.kubernetesRepository)
    }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        let output = try SectionedOutput(complete: answer)
        func given(_ word: String) -> String? { word == "-" ? nil : word }
        return Value(
            manager: PackageTool(rawValue: try output.line("manager")),
            entries: try output.rows("entries").filter { $0.count >= 5 }.map { row in
                Entry(
                    file: row[0],
                    url: RepositoryURL(row[1]),
                    minor: Int(row[2]),
                    key: given(row[3].withLoginsMasked),
                    id: given(row[4]),
                    suite: row.dropFirst(5).first.flatMap(given)
                )
            },
            offered: Set(try output.lines("offered").compactMap { KubernetesVersion($0) }).sorted()
        )
    }

    func bound(_ value: Value) throws -> JSONValue? {
        if let version { return .object(["hasVersion": .bool(value.offered.contains(version))]) }
        return try JSONValue(encoding: ["entries": value.entries.map(\.url)])
    }
}
