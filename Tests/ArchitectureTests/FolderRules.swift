import Testing

@Suite("The folders inside a module")
struct FolderRules {
    private static func words(_ line: String) -> [String] {
        line.utf8.split { !(0x61...0x7A).contains($0 | 0x20) && !(0x30...0x39).contains($0) }.map {
            String(decoding: $0, as: UTF8.self)
        }
    }

    @Test(
        "use each other's types in one direction only",
        arguments: ["ClusterSteps", "Manifests", "RollbookCLI", "RunEngine"]
    )
    func cycles(module: String) {
        var declared: [Substring: Set<String>] = [:]
        var used: [Substring: Set<String>] = [:]
        for file in SourceTree.sources where file.module == module {
            guard let folder = file.path.split(separator: "/").dropFirst().dropLast().first else { continue }
            for line in file.code {
                let words = Self.words(line).drop { ["package", "final"].contains($0) }
                used[folder, default: []].formUnion(words)
                if !line.hasPrefix(" "), ["struct", "enum", "class", "actor", "protocol"].contains(words.first) {
                    declared[folder, default: []].formUnion(words.dropFirst().prefix(1))
                }
            }
        }
        #expect(used.count > 3)
        // Take away what needs no other folder, until nothing is left.
        while let leaf = used.first(where: { folder, words in
            declared.allSatisfy { $0.key == folder || $0.value.isDisjoint(with: words) }
        }) {
            (used[leaf.key], declared[leaf.key]) = (nil, nil)
        }
        #expect(used.keys.sorted() == [])
    }

    @Test("a step file imports the engine and the model; only those about backups also import their store")
    func stepImports() {
        let steps = SourceTree.sources.filter {
            $0.module == "ClusterSteps" && $0.lines.contains { $0.hasSuffix("Step {") || $0.hasSuffix("Check {") }
        }
        #expect(steps.count > 60)
        for file in steps {
            let store =
                ["ClusterSteps/Backup/", "ClusterSteps/Restore/", "ClusterSteps/Encryption/ProveEncryption"].contains(
                    where: file.path.hasPrefix
                )
                ? ["BackupStore", "EtcdSnapshot"] : []
            #expect(
                Set(file.imports).subtracting(ImportRules.always).subtracting(store + ["ClusterModel", "RunEngine"])
                    == [],
                "\(file.path)"
            )
        }
    }
}
