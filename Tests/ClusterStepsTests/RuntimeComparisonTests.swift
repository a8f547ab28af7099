import ClusterModel
import Testing

@testable import ClusterSteps

@Suite("What a newer containerd makes of a configuration")
struct RuntimeComparisonTests {
    private func compare(editing edit: (String) -> String = { $0 }) throws -> RuntimeComparison {
        func text(_ name: String) throws -> String {
            String(decoding: try #require(Fixtures.bytes("containerd/\(name).toml")), as: UTF8.self)
        }
        return RuntimeComparison(
            defaults: ContainerdConfiguration(dump: try text("1.7-default").lines),
            old: ContainerdConfiguration(dump: try text("1.7-dump").lines),
            new: ContainerdConfiguration(dump: edit(try text("2.1-dump")).lines),
            version: ProgramVersion(2, 1, 9)
        )
    }

    @Test("settings that only move are kept; one that is dropped, and a shim that is gone, are losses")
    func moved() throws {
        let comparison = try compare()
        #expect(
            comparison.losses.map(\.name) == ["cri.containerd.no_pivot", "cri.containerd.runtimes.legacy.runtime_type"]
        )
        #expect(comparison.new["cri.pinned_images.sandbox"] == "registry.example/pause:3.9")
        #expect(comparison.otherDefaults.contains("cri.enable_unprivileged_ports true"))
    }

    @Test("a value that changes is a loss, and a credential is named without its value")
    func changed() throws {
        let texts = try compare {
            $0.replacing("SystemdCgroup = true", with: "SystemdCgroup = false").replacing("not-a-secret", with: "other")
        }.losses.map(\.text)
        #expect(texts.contains("cri.containerd.runtimes.runc.options.SystemdCgroup (true) becomes unset"))
        #expect(texts.contains { $0.contains("auth.password") } && !texts.joined().contains("not-a-secret"))
    }

    @Test("mirrors beside the config_path that 2.2.0 adds would leave the node without CRI")
    func mirrors() throws {
        let comparison = try compare {
            $0.replacing("config_path = ''", with: "config_path = '/etc/containerd/certs.d'")
        }
        #expect(comparison.losses.last?.name == "cri.registry.mirrors")
    }
}
