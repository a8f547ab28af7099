@testable import BackupStore
import ClusterModel
import FoundationEssentials
import Synchronization
import Testing

/// A store with encrypted sets, and the folder in which a `CopyServer` keeps their copies.
struct CopyScene {
    let sandbox: Sandbox
    let store: BackupStore
    let identity: String

    init() throws {
        sandbox = try Sandbox()
        store = try sandbox.store()
        identity = sandbox.path + "/key.txt"
        try Directory.root(at: sandbox.path, create: false).writeFile("key.txt", Array((AgeKeys.identity + "\n").utf8))
    }

    private func copier(_ place: any CopyPlace) throws -> Copier {
        Copier(
            store,
            to: place,
            named: ClusterSupply.known(HostName("offsite")),
            tools: .standard,
            time: TestTime(),
            newID: { ClusterSupply.id(0xffff) }
        )
    }

    /// Without `last`, nothing is ever removed.
    func update(_ place: any CopyPlace, last: Int? = 2) async throws -> Copier.Outcome {
        var policy = RetentionPolicy()
        (policy.last, policy.daily, policy.weekly, policy.monthly, policy.minGood) = (last ?? 0, 0, 0, 0, 1)
        return try await copier(place).update(policy: last == nil ? nil : policy, interval: .seconds(86400)) { _ in }
    }

    /// A whole set, encrypted, of some hours before now.
    func publish(_ hours: Int64) async throws -> BackupID {
        let id = ClusterSupply.id(1, hoursLater: -hours)
        let staged = try store.beginStaging(id)
        let name = BackupFileName.snapshot(of: ClusterSupply.master1)
        try ClusterSupply.write(TrailerChecker.snapshot(pages: 300, seed: UInt64(hours)), as: name, to: staged)
        let facts = try staged.check(snapshot: name, with: TrailerChecker())
        let file = try await staged.seal(name, with: AgeKeys.encryption(), time: TestTime())
        let own = try #require(ControllerFiles.name)
        let files = [(name: "inventory.yaml", content: Array("format: 1\n".utf8)), (name: "keys/1-a", content: [])]
        try ClusterSupply.write(ControllerFiles.archive(files, at: ClusterSupply.start), as: own, to: staged)
        let entries = try staged.entries(of: own)
        let archive = try await staged.seal(own, with: AgeKeys.encryption(), time: TestTime())
        _ = try staged.publish(
            ClusterSupply.manifest(
                id,
                policy: AgeKeys.policy,
                snapshots: [StoredSnapshot(host: ClusterSupply.master1, member: "1", file: file, facts: facts)],
                archives: [StoredArchive(host: nil, kind: .cluster, file: archive, entries: entries)],
                recipients: [AgeKeys.recipient]
            )
        )
        return id
    }

    /// Where the cluster's copies lie on this machine, with a server of the kind `folder`.
    var folder: String { sandbox.path + "/place/prod" }

    func write(_ text: String, to path: String) throws {
        let file = URL(filePath: "\(folder)/\(path)")
        try FileManager.default.createDirectory(at: file.deletingLastPathComponent(), withIntermediateDirectories: true)
        try Data(text.utf8).write(to: file)
    }

    func text(_ path: String) throws -> String {
        String(decoding: try Data(contentsOf: URL(filePath: "\(folder)/\(path)")), as: UTF8.self)
    }
}

/// A place that tells `hook` of each call first, which may throw in its stead; a removal is one call for each file.
final class WatchedPlace: CopyPlace {
    enum Call: Hashable {
        case list(String)
        case verify(String)
        case send(String)
        case remove(String)
    }

    private let place: any CopyPlace
    private let hook: @Sendable (Call, _ changesBefore: Int) throws -> Void
    private let log = Mutex<[Call]>([])

    init(_ place: any CopyPlace, hook: @escaping @Sendable (Call, Int) throws -> Void = { _, _ in }) {
        self.place = place
        self.hook = hook
    }

    /// The calls that changed the place.
    var changes: [Call] { log.withLock { $0 } }

    private func tell(_ call: Call) throws(BackupError) {
        do { try hook(call, changes.count) } catch { throw .toolFailed("rclone", why: "\(error)") }
        switch call {
        case .send, .remove: log.withLock { $0.append(call) }
        case .list, .verify: break
        }
    }

    func folders(in folder: String) async throws(BackupError) -> [String] { try await place.folders(in: folder) }

    func files(in folder: String) async throws(BackupError) -> [String] {
        try tell(.list(folder))
        return try await place.files(in: folder)
    }

    func contents(of name: String, in folder: String) async throws(BackupError) -> [UInt8] {
        try await place.contents(of: name, in: folder)
    }

    func digests(in folder: String) async throws(BackupError) -> [String: String] {
        try tell(.verify(folder))
        return try await place.digests(in: folder)
    }

    func send(_ file: CopiedFile, to path: String) async throws(BackupError) {
        try tell(.send(path))
        try await place.send(file, to: path)
    }

    func receive(_ path: String, into file: CopiedFile) async throws(BackupError) {
        try await place.receive(path, into: file)
    }

    func remove(_ paths: [String], in folder: String) async throws(BackupError) {
        for path in paths {
            try tell(.remove("\(folder)/\(path)"))
            try await place.remove([path], in: folder)
        }
    }
}

/// A folder of this machine.
///
/// The order of things is tested on it, since rclone takes a fifth of a second for each call.
struct LocalPlace: CopyPlace {
    let root: String

    private func bytes(_ path: String) throws(BackupError) -> [UInt8] {
        guard let data = FileManager.default.contents(atPath: "\(root)/\(path)") else { throw .notFound(path) }
        return Array(data)
    }

    func folders(in folder: String) -> [String] {
        Set(files(in: folder).map { String($0.prefix { $0 != "/" }) }).sorted()
    }

    func files(in folder: String) -> [String] {
        let paths = (try? FileManager.default.subpathsOfDirectory(atPath: "\(root)/\(folder)")) ?? []
        return paths.filter { path in
            let type = (try? FileManager.default.attributesOfItem(atPath: "\(root)/\(folder)/\(path)"))?[.type]
            return type as? FileAttributeType == .typeRegular
        }
    }

    func contents(of name: String, in folder: String) -> [UInt8] {
        folders(in: folder).flatMap { (try? bytes("\(folder)/\($0)/\(name)")) ?? [] }
    }

    func digests(in folder: String) throws(BackupError) -> [String: String] {
        var digests: [String: String] = [:]
        for path in files(in: folder) { digests[path] = FileDigest(of: try bytes("\(folder)/\(path)")).sha256 }
        return digests
    }

    func send(_ file: CopiedFile, to path: String) throws(BackupError) {
        let target = URL(filePath: "\(root)/\(path)")
        do {
            try FileManager.default.createDirectory(
                at: target.deletingLastPathComponent(),
                withIntermediateDirectories: true
            )
            try Data(contentsOf: URL(filePath: file.path)).write(to: target)
        } catch {
            throw .toolFailed("the place", why: "\(error)")
        }
    }

    func receive(_ path: String, into file: CopiedFile) throws(BackupError) {
        let content = try bytes(path)
        do { try file.descriptor.writeCompletely(content) } catch { throw .toolFailed("the place", why: "\(error)") }
    }

    func remove(_ paths: [String], in folder: String) throws(BackupError) {
        for path in paths {
            do { try FileManager.default.removeItem(atPath: "\(root)/\(folder)/\(path)") } catch {
                throw .notFound(path)
            }
        }
    }
}
