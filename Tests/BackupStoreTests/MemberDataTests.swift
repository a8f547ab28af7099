import ClusterModel
import Testing

@testable import BackupStore

@Suite("Tools that make a member's data")
struct MemberDataTests {
    private func tools(_ version: String) throws -> EtcdTools {
        EtcdTools(
            version: try #require(ProgramVersion(version)),
            etcd: ["/opt/etcd"],
            etcdctl: ["/opt/etcdctl"],
            restorer: ["/opt/etcdutl"]
        )
    }

    @Test(
        "revisions are moved on by exactly the versions that can",
        arguments: [
            ("3.3.27", false), ("3.4.0", false), ("3.4.26", false), ("3.4.27", true), ("3.4.37", true),
            ("3.5.0", false),
            ("3.5.9", false), ("3.5.10", true), ("3.5.21-0", true), ("3.6.0", true), ("3.7.1", true), ("4.0.0", true),
        ]
    )
    func bump(version: String, bumps: Bool) throws {
        #expect(try tools(version).version.bumpsRevisions == bumps)
    }

    /// Which would be tried, in their order; a kept one is `VERSION@ARCHITECTURE`.
    private func order(
        server: String,
        _ purpose: EtcdChoice.Purpose = .makingData,
        installed: [String] = [],
        kept: [(String, String)] = [],
        prefersInstalled: Bool = false
    ) throws -> [String] {
        let sandbox = try Sandbox()
        var manifest = ClusterSupply.manifest(ClusterSupply.id())
        manifest.etcd.version = server
        let choice = EtcdChoice(
            shelf: try sandbox.store().programs,
            manifest: manifest,
            purpose: purpose,
            tools: .standard,
            prefersInstalled: prefersInstalled,
            time: TestTime()
        )
        let archives = kept.compactMap { KeptPrograms(name: "etcd_\($0)_\($1)_\(FileDigest(of: []).sha256)") }
        return choice.candidates(kept: archives, installed: try installed.map(tools)).map { candidate in
            guard case .kept(let kept) = candidate else { return candidate.version.description }
            return "\(kept.version)@\(kept.architecture)"
        }
    }

    @Test("data is made only by the minor version of the servers, whatever the patch")
    func minor() throws {
        for (tool, server) in [("3.5.30", "3.5.16"), ("3.5.9", "3.5.16-0"), ("3.4.23", "3.4.37"), ("3.6.1", "3.6.0")] {
            #expect(try order(server: server, installed: [tool]) == [tool])
        }
        for (tool, server) in [("3.6.0", "3.5.16"), ("3.4.37", "3.5.16"), ("4.5.1", "3.5.1"), ("3.5.16", "3.6.0-rc.1")]
        {
            #expect(try order(server: server, installed: [tool]) == [], "\(tool) \(server)")
        }
        #expect(try order(server: "3.5.16", .reading, installed: ["3.7.0", "3.4.37", "3.6.0"]) == ["3.6.0", "3.7.0"])
    }

    @Test(
        "the cluster's own comes first, unless it needs an emulator, cannot move revisions on, or the operator names a folder"
    )
    func preference() throws {
        let own = ToolPath.ownArchitecture
        let kept = [("3.5.16", "s390x"), ("3.5.16", own)]
        #expect(
            try order(server: "3.5.16", installed: ["3.5.30"], kept: kept) == [
                "3.5.16@\(own)", "3.5.30", "3.5.16@s390x",
            ]
        )
        #expect(
            try order(server: "3.5.16", installed: ["3.5.30"], kept: kept, prefersInstalled: true).first == "3.5.30"
        )
        #expect(
            try order(server: "3.5.9", installed: ["3.5.30"], kept: [("3.5.9", own)]) == ["3.5.30", "3.5.9@\(own)"]
        )
    }
}
