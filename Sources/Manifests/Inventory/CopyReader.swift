package import ClusterModel
import YAMLParser

/// A place for copies as the file has it; its host is merged with the inventory's SSH settings like any other.
struct CopyDraft {
    let name: Located<HostName>
    let path: String
    let host: HostDraft?
    let rcloneConfig: String?
    let retention: RetentionPolicy?

    func resolved(among hosts: some Sequence<Host>) -> BackupCopy {
        var ssh = host.flatMap { _ in hosts.first { $0.name == name.value }?.ssh }
        // Nothing there needs root: whoever may write the folder keeps the copies.
        ssh?.become = .no
        return BackupCopy(name: name.value, path: path, ssh: ssh, rcloneConfig: rcloneConfig, retention: retention)
    }
}

/// Reads `backup.copies`.
struct CopyReader {
    let log: ProblemLog
    let paths: LocalPaths

    func read(_ backup: Section) -> [CopyDraft] {
        var drafts: [CopyDraft] = []
        for (index, node) in backup.list("copies").enumerated() {
            guard let section = Section(node, path: "\(backup.path).copies[\(index)]", log: log),
                let draft = draft(section)
            else { continue }
            if drafts.contains(where: { $0.name.value == draft.name.value }) {
                log.error("'\(section.name("name"))': '\(draft.name.value)' appears twice", at: draft.name.mark)
            }
            drafts.append(draft)
        }
        return drafts
    }

    private func draft(_ section: Section) -> CopyDraft? {
        let name = section.string("name", required: true).flatMap { hostName($0, section.name("name"), log: log) }
        let to = section.string("to", required: true)
        let ssh = section.section("ssh").map { SSHDraft($0, paths: paths, isHost: true) }
        let config = section.string("rcloneConfig").flatMap {
            paths.resolve($0, section.name("rcloneConfig"), log: log)
        }
        let retention = retention(of: section)
        section.finish()
        guard let name, let to else { return nil }
        return Self.draft(name, to, section.name("to"), ssh: ssh, config: config, retention, log)
    }

    /// Nil for `retention: none`.
    private func retention(of copy: Section) -> RetentionPolicy? {
        guard let node = copy.node("retention") else { return RetentionPolicy() }
        let key = copy.name("retention")
        guard case .scalar(let word, _) = node.content else {
            return Section(node, path: key, log: log).map { RetentionPolicy($0) }
        }
        if word != "none" {
            log.error(
                "'\(key)' expects a mapping or 'none', found \(node.word)",
                at: node.mark,
                suggestion: "write '{ daily: 30 }', or 'none' if Rollbook must never remove anything there"
            )
        }
        return nil
    }

    /// `ssh://[user@]host[:port]/folder` or `rclone:remote:path`.
    fileprivate static func draft(
        _ name: Located<HostName>,
        _ to: Located<String>,
        _ key: String,
        ssh: SSHDraft?,
        config: String?,
        _ retention: RetentionPolicy?,
        _ log: ProblemLog
    ) -> CopyDraft? {
        func refuse(_ why: String, _ suggestion: String) -> CopyDraft? {
            log.error("'\(key)' \(why)", at: to.mark, suggestion: suggestion)
            return nil
        }
        if to.value.hasPrefix("rclone:") {
            let remote = String(to.value.dropFirst(7))
            // `:s3,secret_access_key=…:bucket` would put credentials among the arguments of a program.
            guard isRemote(remote) else {
                return refuse("names no remote of rclone", "write rclone:REMOTE:PATH, REMOTE as in its configuration")
            }
            guard let config else {
                return refuse("needs 'rcloneConfig'", "write 'rcloneConfig:' with the path of rclone's configuration")
            }
            return CopyDraft(name: name, path: remote, host: nil, rcloneConfig: config, retention: retention)
        }
        guard to.value.hasPrefix("ssh://"), let slash = to.value.dropFirst(6).firstIndex(of: "/") else {
            return refuse("is not a known kind of place", "write ssh://USER@HOST/FOLDER or rclone:REMOTE:PATH")
        }
        let folder = Located(value: String(to.value[slash...]), mark: to.mark)
        let (login, place) = loginAndPlace(to.value[..<slash].dropFirst(6))
        guard let (host, port) = hostAndPort(place), let address = HostAddress(host), login.map(isLoginName) ?? true
        else { return refuse("names no host", "write ssh://USER@HOST/FOLDER, with :PORT where it is not 22") }
        guard isHostPath(folder, key, log: log) else { return nil }
        var settings = ssh ?? SSHDraft()
        if let login { settings.user = Located(value: login, mark: to.mark) }
        if let port { settings.port = Located(value: port, mark: to.mark) }
        return CopyDraft(
            name: name,
            path: folder.value,
            host: HostDraft(keeping: name, at: Located(value: address, mark: to.mark), settings),
            rcloneConfig: nil,
            retention: retention
        )
    }

    /// A remote's name, a colon, and a path of plain characters.
    private static func isRemote(_ text: String) -> Bool {
        guard let colon = text.firstIndex(of: ":"), colon != text.startIndex, text.utf8.count <= 1024 else {
            return false
        }
        let name = text[..<colon].utf8
        return name.first != UInt8(ascii: "-")
            && name.allSatisfy { isWord($0) || "_-. +@".utf8.contains($0) }
            && !text.contains(where: \.isNewline)
    }

    private static func isWord(_ byte: UInt8) -> Bool {
        (0x30...0x39).contains(byte) || (0x61...0x7A).contains(byte | 0x20)
    }
}

extension BackupCopy {
    /// A place that is named on the command line, where there may be no inventory at all.
    package init(_ text: String, rcloneConfig: String?, context: InventoryContext) throws(InvalidManifest) {
        let log = ProblemLog(SourceText(Array(text.utf8), path: "--from"))
        let mark = Mark(line: 1, column: 1)
        var copy: BackupCopy?
        if let name = HostName("from"),
            let draft = CopyReader.draft(
                Located(value: name, mark: mark),
                Located(value: text, mark: mark),
                "--from",
                ssh: nil,
                config: rcloneConfig,
                RetentionPolicy(),
                log
            )
        {
            let drafts = [draft.host].compactMap { $0 }
            let hosts = HostResolution(drafts: drafts, defaults: SSHDraft(), context: context, log: log).resolve()
            copy = draft.resolved(among: hosts)
        }
        guard let copy, !log.hasErrors else { throw InvalidManifest(diagnostics: log.sorted) }
        self = copy
    }
}
