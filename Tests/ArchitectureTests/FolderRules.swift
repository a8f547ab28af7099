import Testing

@Suite("The folders inside a module")
struct FolderRules {
    /// Of ClusterSteps, from the bottom up; Sources/README.md says what each is for.
    private static let layers = [
        "Basics", "Access", "Components", "Operations", "Lifecycle", "Diagnostics", FolderGraph.top,
    ]

    @Test("use each other in one direction only", arguments: ["ClusterSteps", "Manifests", "RollbookCLI", "RunEngine"])
    func cycles(module: String) throws {
        let graph = try FolderGraph(module: module)
        #expect(Set(graph.uses.map(\.user)).count > 3)
        // Manifests has its entry points and its shared helpers side by side at the top.
        let folders = module == "Manifests" ? graph.withoutTop : graph
        #expect(folders.usesInCycles == [])
    }

    @Test("no layer of the steps uses a layer above it")
    func layers() throws {
        func floor(_ folder: String) throws -> Int {
            try #require(Self.layers.firstIndex { $0 == folder.prefix { $0 != "/" } }, "\(folder) is in no layer")
        }
        for use in try FolderGraph(module: "ClusterSteps").uses {
            #expect(try floor(use.user) >= floor(use.owner), "\(use)")
        }
    }

    @Test(
        "a cycle is found by any kind of use",
        arguments: [
            ("let b = Second()", ""), ("let b = 1.ofSecondFolder", ""), ("let b = Script.runIt", ""),
            ("", ". B/run-it.sh"),
        ]
    )
    func finds(code: String, script: String) {
        let second = ["struct Second { let a: First }", "extension Int {", "    var ofSecondFolder: Int { 1 }", "}"]
        func graph(_ code: String, _ script: String) -> FolderGraph {
            FolderGraph(
                files: ["A/a.swift": ["struct First {}", code], "B/b.swift": second],
                scripts: ["A/own.sh": script, "B/run-it.sh": ""]
            )
        }
        #expect(graph("", "").usesInCycles == [])
        #expect(Set(graph(code, script).usesInCycles.map(\.user)) == ["A", "B"])
    }

    @Test("a step file imports the engine and the model; only those about backups also import their store")
    func stepImports() {
        let steps = SourceTree.sources.filter {
            $0.module == "ClusterSteps" && $0.lines.contains { $0.hasSuffix("Step {") || $0.hasSuffix("Check {") }
        }
        #expect(steps.count > 60)
        for file in steps {
            let store =
                ["/Backup/", "/Restore/", "/Encryption/ProveEncryption"].contains(where: file.path.contains)
                ? ["BackupStore", "EtcdSnapshot"] : []
            #expect(
                Set(file.imports).subtracting(ImportRules.always).subtracting(store + ["ClusterModel", "RunEngine"])
                    == [],
                "\(file.path)"
            )
        }
    }
}
