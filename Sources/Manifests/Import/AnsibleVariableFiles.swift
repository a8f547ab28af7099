package import ClusterModel

/// The files of `group_vars` and `host_vars` beside an inventory, as Ansible finds them.
///
/// For each group and host the first that exists of `NAME`, `NAME.yml`, `NAME.yaml` and `NAME.json`; of a folder all files with such
/// endings, or none, folder by folder in the order of their names.
package struct AnsibleVariableFiles {
    private static let endings = ["", ".yml", ".yaml", ".json"]
    private static let depthLimit = 20

    private let folder: String
    private let names: (String) -> [String]?

    /// `names` lists a folder's entries, and returns nil if the path is not a folder.
    package init(beside inventory: String, names: @escaping (String) -> [String]?) {
        folder = inventory.lastIndex(of: "/").map { String(inventory[...$0]) } ?? "./"
        self.names = names
    }

    /// Adds all of them to the inventory.
    package func add(
        to inventory: inout AnsibleInventory,
        read: (String) throws(OperatorMessage) -> [UInt8]
    ) throws(OperatorMessage) {
        let kinds: [(folder: String, owners: [String], owner: (String) -> AnsibleInventory.Owner)] = [
            ("group_vars", inventory.groups.map(\.name), { .group($0) }),
            ("host_vars", inventory.hosts.map(\.name), { .host($0) }),
        ]
        for kind in kinds {
            guard let found = names(folder + kind.folder) else { continue }
            var left = Set(found.filter { !$0.hasPrefix(".") && !$0.hasSuffix("~") })
            for name in kind.owners where !name.contains("/") {
                guard let entry = Self.endings.lazy.map({ name + $0 }).first(where: found.contains) else { continue }
                left.remove(entry)
                for path in files(at: folder + kind.folder + "/" + entry, depth: 0) {
                    try inventory.addFile(plainText(of: try read(path)), from: path, of: kind.owner(name))
                }
            }
            for name in left.sorted() {
                inventory.remarks.append("\(kind.folder)/\(name): applies to no host, in Ansible too")
            }
        }
    }

    private func files(at path: String, depth: Int) -> [String] {
        guard let inner = names(path) else { return [path] }
        guard depth < Self.depthLimit else { return [] }
        let sorted = inner.sorted { $0.utf8.lexicographicallyPrecedes($1.utf8) }
        return sorted.filter { !$0.hasPrefix(".") && !$0.hasSuffix("~") }.flatMap { name -> [String] in
            let ending = name.lastIndex(of: ".").map { String(name[$0...]) } ?? ""
            let isFolder = names("\(path)/\(name)") != nil
            guard isFolder ? ending.isEmpty : Self.endings.contains(ending) else { return [] }
            return files(at: "\(path)/\(name)", depth: depth + 1)
        }
    }
}
