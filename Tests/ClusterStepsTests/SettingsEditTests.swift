import ClusterModel
import Foundation
import Manifests
import RunEngine
import Testing

@testable import ClusterSteps

@Suite("Edits of manifests, kubeadm-config and encryption keys")
struct SettingsEditTests {
    private func part(_ text: String) throws -> ControlPlaneSettings.Part {
        try #require(SettingsLoader.load(Array("format: 1\n\(text)\n".utf8), path: "s.yaml").parts.first)
    }

    private func file(_ path: String) throws -> String {
        try String(contentsOf: Fixtures.root.appending(path: "Tests/" + path), encoding: .utf8)
    }

    @Test("a manifest changes in the wanted lines only, and once")
    func manifest() throws {
        let wanted = try part(
            #"apiServer: { flags: { secure-port: 6443, prefix: "a:", audit-log-maxage: 7 }, remove: [allow-privileged], volumes: [{ name: v, hostPath: /v }] }"#
        )
        let old = try file("ClusterStepsTests/Fixtures/manifests/kube-apiserver.yaml")
        let new = try wanted.applied(toManifest: old)
        #expect(
            Set(old.lines).subtracting(new.lines) == ["    - --allow-privileged=true", "    - --audit-log-maxage=30"]
        )
        #expect(
            Set(new.lines).subtracting(old.lines) == [
                "    - --audit-log-maxage=7", #"    - "--prefix=a:""#, "    - mountPath: /v", "      name: v",
                "      path: /v", "    name: v",
            ]
        )
        #expect(try wanted.applied(toManifest: new) == new)
        #expect(throws: OperatorMessage.self) {
            try wanted.applied(toManifest: "spec:\n  containers:\n  - command: [a]\n")
        }
    }

    @Test(
        "kubeadm's configuration gets the form of its version",
        arguments: [
            ("v1beta3", "scheduler: {}", "scheduler:\n  extraArgs:\n    v: \"2\""),
            (
                "v1beta3", "scheduler:\n  extraArgs:\n    v: \"1\"\n    w: x",
                "scheduler:\n  extraArgs:\n    v: \"2\"\n    w: x"
            ),
            ("v1beta4", "dns: {}", "dns: {}\nscheduler:\n  extraArgs:\n  - name: v\n    value: \"2\""),
            (
                "v1beta4", "scheduler:\n  extraArgs:\n    - value: '2' # why\n      name: v",
                "scheduler:\n  extraArgs:\n    - value: '2' # why\n      name: v"
            ),
        ]
    )
    func configuration(version: String, old: String, new: String) throws {
        let head = "apiVersion: kubeadm.k8s.io/\(version)\n"
        #expect(try part("scheduler: { flags: { v: 2 } }").applied(toConfiguration: head + old) == head + new + "\n")
    }

    @Test(
        "a wrong file is refused",
        arguments: [
            "apiserver: {}", "etcd: { flags: { data-dir: /x } }", "etcd: { volumes: [] }",
            "scheduler: { flags: { --v: 2 } }", "scheduler: { flags: { v: [[1]] }", "scheduler: { flags: { v: [] } } }",
            "scheduler: { flags: { v: 2 }, remove: [v] }", "apiServer: { files: { relative: x } }",
        ]
    )
    func refused(text: String) { #expect(throws: InvalidManifest.self) { try part(text) } }

    @Test("a flag is changed where it has the last word, and repeated where a list says so")
    func argumentsAndLists() throws {
        let head = "spec:\n  containers:\n  - command:\n    - kube-scheduler\n"
        let old = head + "    - --v=1\n    - --i=old\n    args:\n    - --v=3\n"
        let wanted = try part("scheduler: { flags: { v: 2, i: [new, old] } }")
        #expect(try wanted.applied(toManifest: old) == head + "    - --i=new\n    - --i=old\n    args:\n    - --v=2\n")
        let recorded = try wanted.applied(toConfiguration: "apiVersion: kubeadm.k8s.io/v1beta4\n")
        #expect(recorded.ranges(of: "- name: i").count == 2)
        #expect(throws: OperatorMessage.self) {
            try wanted.applied(toConfiguration: "apiVersion: kubeadm.k8s.io/v1beta3\n")
        }
        #expect(throws: OperatorMessage.self) { try wanted.applied(toManifest: head + "    - --v\n    - \"3\"\n") }
    }

    @Test("no path is mounted twice")
    func mountedTwice() throws {
        let one = try part("scheduler: { volumes: [{ name: one, hostPath: /v }] }")
        let other = try part("scheduler: { volumes: [{ name: other, hostPath: /v }] }")
        let recorded = try other.applied(toConfiguration: try one.applied(toConfiguration: "kind: X\n"))
        #expect(recorded.ranges(of: "mountPath: /v").count == 1)
        let manifest = try one.applied(
            toManifest: try file("ClusterStepsTests/Fixtures/kubeadm/1.33.4/kube-scheduler.yaml")
        )
        #expect(throws: OperatorMessage.self) { try other.applied(toManifest: manifest) }
    }

    @Test("tokens in use stay valid, and the kubelet's probes answered")
    func hazards() throws {
        let old = try file("ClusterStepsTests/Fixtures/shell/etc/kubernetes/manifests/kube-apiserver.yaml")
        func hazards(_ flags: String) throws -> SettingsHazards {
            let new = try part("apiServer: { flags: { \(flags) } }").applied(toManifest: old)
            return SettingsHazards(
                old: try ComponentSettings(manifest: old, program: "kube-apiserver"),
                new: try ComponentSettings(manifest: new, program: "kube-apiserver")
            )
        }
        let replaced = try hazards("service-account-issuer: 'https://id.example'")
        #expect(throws: OperatorMessage.self) { try replaced.requireTokensKept(unless: []) }
        try replaced.requireTokensKept(unless: ["apiServer.service-account-issuer"])
        try hazards("service-account-issuer: ['https://id.example', 'https://kubernetes.default.svc.cluster.local']")
            .requireTokensKept(unless: [])
        try replaced.requireProbesAnswered()
        #expect(throws: OperatorMessage.self) { try hazards("anonymous-auth: false").requireProbesAnswered() }
    }

    @Test("a key reads before it writes, exemptions stay, and KMS is refused")
    func encryption() throws {
        let exempt = "  - resources: [events]\n    providers:\n      - identity: {}\n"
        let text = try file("Lab/host/master/etc/kubernetes/enc/encryption.yaml") + exempt
        var file = EncryptionConfiguration(path: "/e", text: text)
        let plain = "resources:\n- resources: [secrets]\n  providers:\n  - identity: {} # no name, no key\n"
        #expect(file.mayHoldKeys && !EncryptionConfiguration(path: "/e", text: plain).mayHoldKeys)
        #expect(
            EncryptionConfiguration(path: "/e", text: #"{"resources": [{"providers": [{"aescbc": {}}]}]}"#).mayHoldKeys
        )
        let (old, new) = (try file.providers, try file.provider(named: "n", secret: "s"))
        try file.read(with: [new, new])
        #expect(try file.providers == old + [new])
        try file.write(with: new)
        #expect(try file.providers == [new] + old)
        try file.dropKeys(besides: new)
        #expect(
            try file.providers == [new, ["- identity: {}"]] && file.resources == ["secrets"]
                && file.text.hasSuffix(exempt)
        )
        #expect(throws: OperatorMessage.self) {
            try EncryptionConfiguration(path: "/e", text: text.replacing("aescbc", with: "kms")).requireRotatable()
        }
    }

    @Test("the proof finds objects that lack the key")
    func proof() throws {
        let found = try ProveEncryption.objects(
            of: ["secrets", "configmaps", "pods"],
            below: "/registry",
            in: Fixtures.root.appending(path: "Tests/EtcdSnapshotTests/Fixtures/kubernetes-3.5.30.db").path,
            without: "new"
        )
        #expect(found.all > 0 && found.stale.count == found.all)
        let path = Fixtures.root.appending(path: "Tests/EtcdSnapshotTests/Fixtures/kubernetes-3.5.30.db").path
        for resource in ["deployments.apps", "nodes", "clusterroles.rbac.authorization.k8s.io"] {
            #expect(try ProveEncryption.objects(of: [resource], below: "registry/", in: path, without: "new").all > 0)
        }
        #expect(throws: OperatorMessage.self) {
            try ProveEncryption.objects(of: ["secrets"], below: "/other", in: path, without: "new")
        }
        #expect(RegistryLayout.folders(of: "deployments.example.com") == ["example.com/deployments"])
    }

    @Test("repeated flags, comments and values that end in a colon stay beside a change")
    func neighbours() throws {
        let wanted = try part(#"apiServer: { flags: { event-ttl: 3h, groups: "oidc:", users: "oidc:" } }"#)
        let kept =
            "spec:\n  containers:\n  - command:\n    - kube-apiserver\n    - --issuer=a\n    - --issuer=b\n    # why\n    - '--groups=oidc:'\n"
        #expect(
            try wanted.applied(toManifest: kept + "    - --event-ttl=1h\n") == kept
                + "    - --event-ttl=3h\n    - \"--users=oidc:\"\n"
        )
        let recorded =
            "apiVersion: kubeadm.k8s.io/v1beta4\napiServer:\n  extraArgs:\n  - name: issuer\n    value: a\n  - name: issuer\n    value: b\n  - name: groups\n    value: 'oidc:'\n"
        let new = try wanted.applied(toConfiguration: recorded)
        #expect(new.hasPrefix(recorded) && new.hasSuffix("  - name: users\n    value: \"oidc:\"\n"))
    }

    @Test("an encryption configuration with an empty line in a list is understood, and one in JSON is refused as such")
    func encryptionForms() throws {
        let spaced =
            "resources:\n  - resources:\n    - secrets\n    - configmaps\n\n    providers:\n    - secretbox:\n        keys:\n        - name: key\n          secret: b2xk\n    - identity: {}\n"
        let file = EncryptionConfiguration(path: "/e", text: spaced)
        try file.requireRotatable()
        #expect(try file.resources == ["secrets", "configmaps"] && file.providers.count == 2)
        let json = EncryptionConfiguration(path: "/e", text: "{\n  \"resources\": []\n}\n")
        let refusal = #expect(throws: OperatorMessage.self) { try json.requireRotatable() }
        #expect(refusal?.event.contains("is JSON") == true)
    }

    @Test("a plan does not show what a replaced file held")
    func oldTextHidden() {
        let changes = ApplySettings.changes(
            from: ["/hook": "token: hunter2\n"],
            to: ["/hook": "url: a\n"],
            in: ClusterPaths()
        )
        #expect(changes.map(\.summary) == ["replace /hook"])
        #expect("\(changes)".contains("url: a") && !"\(changes)".contains("hunter2"))
    }
}
