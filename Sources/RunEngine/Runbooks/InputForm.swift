import ClusterModel

/// The admin machine's files that inputs name; a relative path starts in the current folder.
package protocol InputFiles: Sendable {
    /// Nil where there is nothing at that path.
    func isFolder(_ path: String) -> Bool?
}

/// A word that stands for a backup, until a plan puts the backup's id in its place.
package enum BackupAlias: String, Sendable, Hashable {
    /// The newest good backup that the runbook can use.
    case latest
    /// The backup that the last upgrade made before its first change.
    case beforeUpgrade = "before-upgrade"
}

/// What the value of an input must be, beyond the type that steps get it as.
///
/// Every form is checked without asking a host, so a host that does not answer never hides a typo.
package enum InputForm: Sendable, Hashable {
    /// One host's name; with `mayBeGone` also a name that the inventory no longer has.
    case host(among: HostSelector?, mayBeGone: Bool)
    /// A selector.
    case hosts(among: HostSelector?)
    case backupId
    case window
    case url
    case dnsName
    case registry
    case imageTag
    case file
    case folder
    case percentage
    case atLeast(Int)
    /// Of a list: every item is one of these.
    case items([String])
    /// Of a list: every item names a guess or a finding of `health`.
    case ignoredNames

    /// The forms that need no other key than `type`.
    package static let plain: [InputForm] = [
        .backupId, .window, .url, .dnsName, .registry, .imageTag, .file, .folder, .percentage,
    ]

    /// What `type` says in a runbook.
    package var word: String {
        switch self {
        case .host: "host"
        case .hosts: "hosts"
        case .backupId: "backupId"
        case .window: "window"
        case .url: "url"
        case .dnsName: "dnsName"
        case .registry: "registry"
        case .imageTag: "imageTag"
        case .file: "file"
        case .folder: "folder"
        case .percentage: "percentage"
        case .atLeast: "integer"
        case .items, .ignoredNames: "strings"
        }
    }

    /// The type that steps get it as.
    package var type: ParameterType {
        switch self {
        case .percentage, .atLeast: .integer
        case .items, .ignoredNames: .strings
        default: .string
        }
    }

    /// Why a text does not have this form, by its syntax alone; nil if the syntax is valid.
    package func flaw(of text: String) -> String? {
        func unless(_ isRight: Bool, _ expectation: String) -> String? {
            isRight ? nil : "'\(text)' is not \(expectation)"
        }
        switch self {
        case .host, .hosts, .file, .folder: return unless(!text.isEmpty, "a valid \(word)")
        case .backupId:
            let isBackup = isTimestampedID(text) || BackupAlias(rawValue: text) != nil
            return unless(isBackup, "a valid backup id, or latest; rollbook backups list shows them")
        case .window: return unless(DailyWindow(text) != nil, "a valid window, such as 22:00-05:00")
        case .url:
            let isURL = text.wholeMatch(of: /[a-z][a-z0-9+.-]*:\/[!-~]+/) != nil
            return unless(isURL, "a valid URL, such as https://mirror.example/path")
        case .dnsName: return unless(isSafeName(text), "a valid DNS name, in lower case and without a port")
        case .registry:
            let isRegistry =
                text.wholeMatch(of: /([A-Za-z0-9][A-Za-z0-9.-]*|\[[0-9A-Fa-f:]+\])(:[0-9]+)?(\/[a-z0-9._-]+)*/) != nil
            return unless(isRegistry, "a valid registry, such as registry.example:5000/kubernetes")
        case .imageTag:
            return unless(text.wholeMatch(of: /[A-Za-z0-9_][A-Za-z0-9_.-]{0,127}/) != nil, "a valid image tag")
        case .percentage: return unless(Int(text).map((0...100).contains) == true, "a percentage from 0 to 100")
        case .atLeast(let least): return unless(Int(text).map { $0 >= least } == true, "\(least) or more")
        case .items(let words):
            let stranger = text.split(separator: ",").first { !words.contains(String($0)) }
            return stranger.map { "'\($0)' is not one of \(words.joined(separator: ", "))" }
        case .ignoredNames: return IgnoredNames.names(in: text).lazy.compactMap(IgnoredNames.flaw).first
        }
    }

    /// Why the host or file that a text names does not exist or is not allowed; nil if it is fine.
    func absence(of text: String, in cluster: Cluster, _ files: (any InputFiles)?) -> String? {
        switch self {
        case .host(let among, let mayBeGone):
            return Self.absence(ofHost: text, among: among, mayBeGone: mayBeGone, in: cluster)
        case .hosts(let among):
            do {
                let picked = try HostSelector(text).hosts(in: cluster)
                return picked.isEmpty ? "'\(text)' picks no host" : Self.stranger(in: picked, to: among, cluster)
            } catch { return error.description }
        case .file, .folder:
            guard let files else { return nil }
            guard let isFolder = files.isFolder(text) else { return "there is no such \(word): \(text)" }
            return isFolder == (self == .folder) ? nil : "\(text) is not a \(word)"
        default: return nil
        }
    }

    private static func absence(
        ofHost name: String,
        among: HostSelector?,
        mayBeGone: Bool,
        in cluster: Cluster
    ) -> String? {
        if let host = cluster.host(called: name) {
            return stranger(in: [host], to: among, cluster)
        }
        if HostSelector.groups.contains(name) { return "'\(name)' is a group; name one host" }
        if mayBeGone { return isSafeName(name.lowercased()) ? nil : "'\(name)' is not a valid host name" }
        let hint = nearest(to: name, among: cluster.hosts.map(\.name.text)).map { "; did you mean '\($0)'?" } ?? ""
        return "the inventory has no host \(name)\(hint)"
    }

    private static func stranger(in hosts: [Host], to among: HostSelector?, _ cluster: Cluster) -> String? {
        guard let among else { return nil }
        do {
            let allowed = Set(try among.hosts(in: cluster).map(\.name))
            let stranger = hosts.first { !allowed.contains($0.name) }
            return stranger.map { "\($0.name) is not among '\(among.text)'" }
        } catch { return error.description }
    }
}
