import Foundation
import Testing

extension LabSuite.TourTests {
    @Test("control-plane-settings: each API server runs with a new flag, and kubeadm keeps it")
    func settings() async throws {
        try controller.write("format: 1\napiServer: { flags: { event-ttl: 77m } }\n", to: "settings.yaml")
        try await runUnnoticed(["control-plane-settings", "file=settings.yaml"])
        for command in try await outputs(of: "pgrep -ax kube-apiserver") {
            #expect(command.contains("--event-ttl=77m"))
        }
        #expect(try await lab.kubectl("-n kube-system get configmap kubeadm-config -o yaml").contains("77m"))
    }

    @Test("encryption-rotate: etcd stores an old Secret with a new key")
    func encryption() async throws {
        let (key, value) = (try await keyOfSecret(), try await secret())
        try await runUnnoticed(["encryption-rotate"], saying: "use the key rollbook-")
        #expect(try await keyOfSecret() != key)
        #expect(try await secret() == value)
    }

    func secret() async throws -> String { try await lab.kubectl("-n sample get secret password -o jsonpath={.data}") }

    private func keyOfSecret() async throws -> Substring {
        let stored = try await drill.etcdctl("get", "/registry/secrets/sample/password", "-w", "fields")
        return try #require(stored.firstMatch(of: /k8s:enc:\w+:v1:([^:]+):/)).1
    }
}
