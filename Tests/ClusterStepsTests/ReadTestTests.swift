import ClusterModel
import Testing

@testable import BackupStore
@testable import ClusterSteps

@Suite("Level 4: what the lists and etcd's keys say")
struct ReadTestTests {
    private static let secrets = ServedResource(group: "", version: "v1", name: "secrets")
    private static let namespaces = ServedResource(group: "", version: "v1", name: "namespaces")
    private static let widgets = ServedResource(
        group: "example.com",
        version: "v1",
        name: "widgets",
        hasConversionWebhook: true
    )

    private static let ofKMS = """
        kind: EncryptionConfiguration
        resources:
          - resources: [secrets]
            providers:
              - kms: { apiVersion: v2, name: vault, endpoint: "unix:///run/kms.sock" }
              - aescbc: { keys: [{ name: old, secret: c2VjcmV0 }] }
          - resources: ["*.apps"]
            providers: [{ kms: { name: vault } }]
        """

    /// The namespace has revision 1, and the keys have 2, 3, … in their order.
    private func judged(
        _ listings: [ServedResource: Listing],
        keys: [String]
    ) throws -> ReadTest {
        var test = ReadTest(master: try #require(HostName("master1")), version: "1.33.4")
        let all = listings.merging([Self.namespaces: .listed([1])]) { own, _ in own }
        test.check(all)
        let stored = (["namespaces/shop"] + keys).enumerated().map {
            ScratchEtcd.Key(name: "/registry/" + $1, revision: Int64($0 + 1), hasLease: $1.hasPrefix("events/"))
        }
        test.compare(all, with: stored, below: "/registry/")
        return test
    }

    @Test("all is well when every key was listed, apart from the API server's own and those with a lease")
    func whole() throws {
        let test = try judged(
            [Self.secrets: .listed([2])],
            keys: ["secrets/shop/a", "ranges/serviceips", "events/shop/e"]
        )
        #expect(test.findings == [] && test.unchecked == [])
        #expect(test.summary == "kube-apiserver 1.33.4 listed 2 objects of 2 resources, 1 Secrets among them")
    }

    @Test("a key that its resource's list lacks is a finding; one that no API serves is named")
    func unlisted() throws {
        let test = try judged(
            [Self.secrets: .listed([2])],
            keys: ["secrets/shop/a", "secrets/shop/b", "old.io/things/a"]
        )
        #expect(test.findings == ["1 key in /registry/secrets not listed, such as /registry/secrets/shop/b"])
        #expect(test.unchecked == ["1 key in /registry/old.io/things: no API of this cluster serves them"])
    }

    @Test("a key whose lease etcd 3.7 names only with its value is not missed, and one without a lease still is")
    func hiddenLease() async throws {
        func key(_ name: String, _ revision: Int64, hasLease: Bool = false) -> ScratchEtcd.Key {
            ScratchEtcd.Key(name: "/registry/" + name, revision: revision, hasLease: hasLease)
        }
        let (listed, event, secret) = (key("namespaces/shop", 1), key("events/shop/e", 2), key("secrets/shop/a", 3))
        let withValues = [
            "/registry/events/": [key("events/shop/e", 2, hasLease: true)], "/registry/secrets/": [secret],
        ]
        let left = try await ReadTest.withoutHiddenLeases(
            [listed, event, secret],
            [Self.namespaces: .listed([1])],
            below: "/registry/"
        ) { try #require(withValues[$0]) }
        #expect(left == [listed, secret])
    }

    @Test("a list that fails is one finding, unless it needs a KMS or a conversion webhook")
    func failed() throws {
        let listings: [ServedResource: Listing] = [
            Self.secrets: .failed("no matching prefix found"),
            Self.widgets: .failed("conversion webhook for example.com/v2 failed"),
        ]
        let keys = ["secrets/shop/a", "example.com/widgets/shop/a"]
        let local = try judged(listings, keys: keys)
        #expect(local.findings == ["secrets cannot be read: no matching prefix found"])
        #expect(local.unchecked == ["widgets.example.com: some need their conversion webhook"])
        let remote = try judged([Self.secrets: .needsKMS(objects: 1)], keys: ["secrets/shop/a"])
        #expect(remote.findings == [] && remote.unchecked == ["secrets: 1 encrypted by a KMS"])
        // A webhook is no excuse for a lost key.
        #expect(
            try judged([Self.widgets: .failed("no matching prefix found")], keys: keys.suffix(1)).findings.count == 1
        )
    }

    @Test("an etcd without Kubernetes' objects does not pass")
    func empty() throws {
        var test = ReadTest(master: try #require(HostName("master1")), version: "1.33.4")
        test.compare([Self.namespaces: .listed([9])], with: [], below: "/registry/")
        #expect(test.findings == ["etcd has no objects of Kubernetes below /registry/"])
    }

    @Test("KMS providers are left out, the others stay, and a file without one is used as it is")
    func withoutKMS() throws {
        let encryption = OfflineEncryption(Self.ofKMS)
        #expect(encryption.resourcesOfKMS == ["secrets", "*.apps"])
        #expect(!encryption.text.contains("kms") && encryption.text.contains("c2VjcmV0"))
        #expect(encryption.text.contains(#""providers":[{"identity":{}}]"#))
        let stored = [
            "kms:v2:vault:", "kms:v1:vault:", "kms:v2:gone:", "aescbc:v1:old:", "aescbc:v1:old:", "aescbc:v1:new:",
        ]
        .enumerated().map { ScratchEtcd.Key(name: "\($0)", revision: 1, hasLease: false, beginning: "k8s:enc:\($1)…") }
        let divided = encryption.divide(
            stored + [ScratchEtcd.Key(name: "plain", revision: 1, hasLease: false, beginning: "k8s")]
        )
        #expect(divided.ofKMS == 2 && divided.examples == ["2", "4", "5", "plain"])
        for text in ["resources: [", "# keys\nresources: []\n"] { #expect(OfflineEncryption(text).text == text) }
    }

    @Test("the backup's manifest gives version, storage flags and the file of keys, by its path on the host")
    func archived() throws {
        let manifest = """
            spec:
              containers:
              - image: example.com:5000/kube-apiserver:v1.34.3@sha256:00
                command: [kube-apiserver, --etcd-prefix, /k8s, --runtime-config=api/all=true, --oidc-client-id=a,
                  --encryption-provider-config=/enc/keys.yaml]
                volumeMounts: [{ name: enc, mountPath: /enc }]
              volumes: [{ name: enc, hostPath: { path: /srv/enc } }]
            """
        let master = try #require(HostName("master1"))
        let server = try ArchivedAPIServer(of: master, manifest: manifest, version: nil) {
            $0 == "/srv/enc/keys.yaml" ? "keys" : nil
        }
        #expect(
            server.version == ProgramVersion(1, 34, 3) && server.root == "/k8s/" && server.encryption?.text == "keys"
        )
        #expect(server.flags == ["--etcd-prefix=/k8s", "--runtime-config=api/all=true"])
        #expect(
            try ArchivedAPIServer(of: master, manifest: manifest, version: nil) { _ in nil }.keys
                == .lost(path: "/srv/enc/keys.yaml")
        )
    }

    @Test("no rule of the policy without Secrets covers the whole core group, whatever groups the backup names")
    func policy() {
        let rules = ReaderPolicy.text(limitedTo: ["", "*", "apps"]).lines
        #expect(!rules.contains { $0.contains("secrets") })
        #expect(
            rules.filter { !$0.contains(#""readonly":true"#) }.map { $0.contains("selfsubjectaccessreviews") } == [true]
        )
        #expect(rules.filter { $0.contains(#""resource":"*""#) }.map { $0.contains(#""apiGroup":"apps""#) } == [true])
    }
}
