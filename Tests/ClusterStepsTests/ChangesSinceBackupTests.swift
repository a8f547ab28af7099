import BackupStore
import ClusterModel
import Testing

@testable import ClusterSteps

@Suite("What has happened since a backup")
struct ChangesSinceBackupTests {
    private static let today: Int64 = 1_795_166_100

    private func first(known: Int64, clock: Int64 = today) -> Int64 {
        RevisionsSinceBackup(ofBackup: 990, ofMembers: nil, highestKnown: known, clock: clock).first
    }

    @Test(
        "a restore starts above an earlier one of which nothing is known, and above a known one whatever the clock says"
    )
    func revisions() {
        let earlier = first(known: 990, clock: Self.today - 60)
        #expect(first(known: 990) > earlier + 1_000_000)
        for clock in [Self.today - 60, 0, -5] { #expect(first(known: earlier, clock: clock) > earlier + 1_000_000) }
        #expect(first(known: 990, clock: .max) < 1 << 53)
    }

    private func versions(
        apiServer: String? = nil,
        etcd: String? = nil,
        kubelet: String? = nil
    ) throws -> VersionsSinceBackup {
        let host = try #require(HostName("a"))
        func list(_ text: String?) -> VersionsSinceBackup.Versions {
            text.flatMap { ProgramVersion($0) }.map { [(host, $0)] } ?? []
        }
        return VersionsSinceBackup(
            backup: try #require(BackupID(CannedRestore.id)),
            saved: KubernetesVersion("1.33.4"),
            savedEtcd: ProgramVersion("3.6.5"),
            apiServers: list(apiServer),
            members: list(etcd),
            kubelets: list(kubelet)
        )
    }

    @Test("programs that cannot work with the backup are refused, each with its way out")
    func refusedVersions() throws {
        for (found, next) in [
            (try versions(apiServer: "1.32.9"), "rolling-upgrade --version 1.33.4"),
            (try versions(etcd: "3.5.21"), "etcd-upgrade --version 3.6.5"),
            (try versions(kubelet: "1.34.1"), "install kubelet 1.33.4 on a"),
        ] {
            #expect(
                #expect(throws: OperatorMessage.self) { try found.review() }?.next?.contains(next) == true,
                "\(next)"
            )
        }
    }

    @Test("after an upgrade, the plan names upgrade-rollback, and kubeadm-config keeps the hosts' version")
    func upgraded() throws {
        let found = try versions(apiServer: "1.34.1")
        #expect(try found.review().asText.contains("upgrade-rollback") && found.toRecord == KubernetesVersion("1.34.1"))
        #expect(try versions(apiServer: "1.33.4").review() == [] && versions(apiServer: "1.33.4").toRecord == nil)
    }

    @Test("a database near its quota is defragmented, and one that cannot fit is refused")
    func space() throws {
        func space(file: Int64, least: Int64) -> SpaceSinceBackup {
            SpaceSinceBackup(
                hasAlarms: true,
                fileBytes: file << 20,
                leastBytes: least << 20,
                quota: 100 << 20,
                quotaFile: "etcd.yaml"
            )
        }
        #expect(!space(file: 50, least: 50).needsDefragmenting && space(file: 101, least: 20).needsDefragmenting)
        #expect(try space(file: 101, least: 20).review().count == 2)
        let refusal = #expect(throws: OperatorMessage.self) { try space(file: 101, least: 100).review() }
        #expect(refusal?.next?.contains("--quota-backend-bytes=") == true)
    }

    @Test("a leftover under a lost key is a warning, and only Secrets that are all unreadable are refused")
    func leftover() throws {
        let (secrets, lost) = (
            StoredResource(name: "secrets", group: ""), EncryptionPrefix(provider: "aesgcm", name: "old")
        )
        let found = try EncryptionSinceBackup(
            stored: [secrets: [lost, .plainText]],
            present: nil,
            saved: nil,
            in: "a.tar"
        )
        #expect(found.warnings.count == 1 && found.added == [])
        #expect(throws: OperatorMessage.self) {
            try EncryptionSinceBackup(stored: [secrets: [lost]], present: nil, saved: nil, in: "a.tar")
        }
    }

    @Test("the resources to encrypt again are all that need identity, and no others")
    func plainText() throws {
        let key = "aesgcm:\n          keys:\n            - name: a\n              secret: c2VjcmV0"
        let text = "resources:\n  - resources: [secrets, configmaps, '*.apps']\n    providers:\n      - \(key)\n"
        let found = try EncryptionSinceBackup(
            stored: [
                StoredResource(name: "secrets", group: ""): [EncryptionPrefix(provider: "aesgcm", name: "a")],
                StoredResource(name: "configmaps", group: ""): [.plainText],
                StoredResource(name: "deployments", group: "apps"): [.plainText],
                StoredResource(name: "pods", group: ""): [.plainText],
            ],
            present: EncryptionConfiguration(path: "/keys.yaml", text: text),
            saved: nil,
            in: "a.tar"
        )
        #expect(found.inPlainText.map(\.fullName) == ["configmaps", "deployments.apps"])
    }

    @Test("a key counts only for the resources that it is configured for, and a lost KMS is refused")
    func encryption() throws {
        func file(_ resource: String, _ provider: String) -> EncryptionConfiguration {
            EncryptionConfiguration(
                path: "/keys.yaml",
                text: "resources:\n  - resources: [\(resource)]\n    providers:\n      - \(provider)\n"
            )
        }
        let key = "secretbox:\n          keys:\n            - name: a\n              secret: c2VjcmV0"
        let maps = StoredResource(name: "configmaps", group: "")
        let found = try EncryptionSinceBackup(
            stored: [maps: [EncryptionPrefix(of: Array("k8s:enc:secretbox:v1:a:x".utf8))]],
            present: file("secrets", key),
            saved: file("configmaps", key),
            in: "a.tar"
        )
        // New ConfigMaps stay in plain text.
        let providers = try DecryptionKeys(found.configuration?.text).keys(of: maps).map(\.prefix.provider)
        #expect(providers == ["identity", "secretbox"])
        let refusal = #expect(throws: OperatorMessage.self) {
            try EncryptionSinceBackup(
                stored: [maps: [EncryptionPrefix(of: Array("k8s:enc:kms:v2:vault:x".utf8))]],
                present: file("configmaps", key),
                saved: file("configmaps", "kms: { apiVersion: v2, name: vault, endpoint: 'unix:///run/kms.sock' }"),
                in: "a.tar"
            )
        }
        #expect(refusal?.next?.contains("start that KMS plugin") == true)
    }
}
