import Testing

extension Lab {
    /// Runs `body` while a static pod of the master holds admin.conf, and expects that pod to have the new one afterwards.
    func withKubeconfigReader(on master: String, _ body: () async throws -> Void) async throws {
        try await shell(
            master,
            """
            rm -rf /run/read; printf %s "$1" >/etc/kubernetes/manifests/reader.yaml
            timeout 90 sh -c 'until [ -s /run/read/admin.conf ]; do sleep 1; done'
            """,
            text(of: scene("kubeconfig-reader.yaml"))
        )
        let digest = "sha256sum </run/read/admin.conf"
        let before = try await shell(master, digest)
        try await body()
        let after = try await shell(master, digest)
        #expect(after != before)
        #expect(after == (try await shell(master, "sha256sum </etc/kubernetes/admin.conf")))
        try await shell(master, "rm /etc/kubernetes/manifests/reader.yaml")
    }
}
