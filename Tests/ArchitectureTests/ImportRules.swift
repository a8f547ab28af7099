import Testing

@Suite("The modules and their arrows")
struct ImportRules {
    /// What each module may import of ours and of packages; the picture is in Sources/README.md.
    static let allowed: [String: Set<String>] = [
        "BuildCommit": [],
        "ClusterModel": [],
        "Cryptography": ["CLibCrypto"],
        "LocalFiles": ["SystemPackage"],
        "RemoteShell": ["ClusterModel"],
        "Journal": ["ClusterModel", "LocalFiles", "Cryptography", "SystemPackage"],
        "RunEngine": ["ClusterModel", "Journal", "RemoteShell", "Cryptography", "Logging"],
        "EtcdSnapshot": ["Cryptography"],
        "BackupStore": ["ClusterModel", "LocalFiles", "EtcdSnapshot", "Cryptography", "SystemPackage", "Subprocess"],
        "ClusterSteps": [
            "BackupStore", "ClusterModel", "Cryptography", "EtcdSnapshot", "RemoteShell", "RunEngine", "YAMLParser",
        ],
        "Manifests": ["ClusterModel", "LocalFiles", "RunEngine", "YAMLParser", "Cryptography", "SystemPackage"],
        "YAMLParser": ["CLibYAML"],
        "SSHTransport": [
            "CLibSSH2", "ClusterModel", "LocalFiles", "RemoteShell", "Cryptography", "Logging",
            "NIOConcurrencyHelpers",
            "NIOCore",
            "NIOPosix", "SystemPackage",
        ],
        "HTMLReport": ["BackupStore", "ClusterModel", "ClusterSteps", "Journal", "RunEngine"],
        "RollbookCLI": [
            "BackupStore", "ClusterModel", "LocalFiles", "ClusterSteps", "EtcdSnapshot", "HTMLReport", "Journal",
            "Manifests",
            "RemoteShell", "RunEngine", "SSHTransport", "ShippedRunbooks", "BuildCommit", "ArgumentParser",
            "Cryptography", "Logging",
            "Subprocess",
            "SystemPackage",
        ],
        "rollbook": ["RollbookCLI"],
        "TestSupport": ["ClusterModel", "Journal", "RemoteShell", "RunEngine", "Subprocess", "SystemPackage"],
    ]
    /// Parts of the toolchain.
    static let always: Set<String> = [
        "Darwin", "Dispatch", "Foundation", "FoundationEssentials", "Glibc", "Musl", "Synchronization", "Swift",
    ]

    @Test("every module imports only what its place allows")
    func imports() throws {
        #expect(SourceTree.sources.count > 100)
        for file in SourceTree.sources {
            let rules = try #require(Self.allowed[file.module], "\(file.module) has no rule")
            for name in file.imports where !Self.always.contains(name) {
                #expect(rules.contains(name), "Sources/\(file.path) imports \(name)")
            }
        }
    }

    @Test("TestSupport appears in tests only")
    func testSupport() {
        for file in SourceTree.sources where file.module != "TestSupport" {
            #expect(!file.imports.contains("TestSupport"), "\(file.path)")
        }
    }
}
