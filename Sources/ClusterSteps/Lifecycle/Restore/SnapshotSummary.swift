package import EtcdSnapshot

/// What a restore has to know of a snapshot's content, beyond its manifest.
package struct SnapshotSummary: Sendable, Hashable {
    /// How the objects of each resource are encrypted.
    var encryption: [StoredResource: Set<EncryptionPrefix>] = [:]
    /// The internal addresses of each Node, by its name; none if Nodes are encrypted.
    var nodes: [String: [String]] = [:]
    var hasAlarms = false
    /// The size of all live keys and values, without their history.
    var liveBytes: Int64 = 0
}

extension SnapshotSummary {
    package init(of file: SnapshotFile, verifiedAs report: SnapshotReport, below root: String) throws(SnapshotProblem) {
        let contents = try SnapshotContents(of: file, verifiedAs: report)
        var summary = SnapshotSummary(hasAlarms: report.buckets.contains { $0.name == "alarm" && $0.entries > 0 })
        var problem: SnapshotProblem?
        try contents.forEachLiveKey { entry in
            do throws(SnapshotProblem) { try summary.add(entry, of: contents, below: root) } catch { problem = error }
        }
        if let problem { throw problem }
        self = summary
    }

    private mutating func add(
        _ entry: StoredRevision,
        of contents: SnapshotContents,
        below root: String
    ) throws(SnapshotProblem) {
        liveBytes += Int64(entry.key.count + entry.valueLength)
        guard let path = RegistryPath(key: entry.key, prefix: root),
            let resource = StoredResource(folder: path.resource, group: path.group)
        else { return }
        let isNode = path.group == nil && path.resource == "minions"
        let value = try contents.value(of: entry, atMost: isNode ? 1 << 20 : 300)
        encryption[resource, default: []].insert(EncryptionPrefix(of: value))
        if isNode, let name = path.name { nodes[name] = Self.internalAddresses(in: value) }
    }

    /// In the protobuf of a Node, each address follows its type as field 2, with one byte for its length.
    private static func internalAddresses(in node: [UInt8]) -> [String] {
        node.ranges(of: Array("InternalIP\u{12}".utf8)).compactMap { type in
            let rest = node[type.upperBound...]
            return rest.first.map { String(decoding: rest.dropFirst().prefix(Int($0)), as: UTF8.self) }
        }
    }
}
