import Foundation
import Testing

extension LabSuite.TourTests {
    private static let served = "openssl s_client -connect 127.0.0.1:6443 </dev/null 2>/dev/null | openssl x509 -noout"

    @Test("certificates-renew: each API server has a new certificate, and an installer's own files stay")
    func renewal() async throws {
        let ofInstaller = "readlink /etc/kubernetes/pki || :; cat /etc/ssl/etcd/ssl/* 2>/dev/null | sha256sum"
        let (serials, kept) = (try await outputs(of: Self.served + " -serial"), try await outputs(of: ofInstaller))
        try await runUnnoticed(["certificates-renew", "within=400d"])
        #expect(Set(try await outputs(of: Self.served + " -serial")).isDisjoint(with: serials))
        #expect(try await outputs(of: ofInstaller) == kept)
        try await controller.expectIdle("certificates-recover")
    }

    @Test("certificates-request: OpenSSL accepts the request, and no key leaves the host")
    func request() async throws {
        try await run(["certificates-request", "folder=out", "--on=master2"])
        let read = try await controller.bash("openssl req -verify -noout -text -in out/master2/ca/apiserver.csr")
        #expect(read.code == 0 && read.output.contains("IP Address:10.77.0.12"), "\(read)")
        #expect(try await controller.bash("grep -r 'PRIVATE KEY' out").code == 1)
    }

    @Test("certificates-install: the API server has the certificate that was signed outside")
    func installation() async throws {
        try await run(["certificates-request", "folder=out", "--on=master2"])
        try await controller.signRequests()
        try await runUnnoticed(["certificates-install", "folder=out", "--on=master2"])
        let signed = try await controller.bash("openssl x509 -noout -serial -in out/master2/ca/apiserver.crt")
        #expect(try await lab.shell("master2", Self.served + " -serial") == signed.output)
    }

    @Test("certificates-recover: a cluster whose certificates have expired works again")
    func expiry() async throws {
        let key = try await lab.shell("master1", "cat /etc/kubernetes/pki/ca.key")
        try await lab.play("expire.sh", on: UpgradeDrill.nodes, key, "")
        await #expect(throws: (any Error).self) { try await lab.kubectl("get --raw /readyz") }
        try await run(["certificates-recover"], saying: Self.recovered)
        try await expectWorkingCluster()
        try await controller.expectIdle("certificates-recover")
    }

    @Test("ca-rotate, ca-rotate-finish: the old CA works until the end, and the new one signs")
    func rotation() async throws {
        let signer = "grep cluster-signing-cert-file /etc/kubernetes/manifests/kube-controller-manager.yaml"
        let (flags, issuers) = (try await outputs(of: signer), try await outputs(of: Self.served + " -issuer"))
        try await lab.shell("master1", "cp /etc/kubernetes/admin.conf /root/old.conf")
        try await runUnnoticed(["ca-rotate"])
        try await lab.kubectl("--kubeconfig /root/old.conf get nodes")
        try await waitUntilHealthy()

        try await lab.kubectl("--request-timeout 0 delete pods -A -l tier!=control-plane")
        try await lab.heal()
        try await runUnnoticed(["ca-rotate-finish"])
        await #expect(throws: (any Error).self) {
            try await lab.kubectl("--kubeconfig /root/old.conf --insecure-skip-tls-verify get nodes")
        }
        #expect(Set(try await outputs(of: Self.served + " -issuer")).isDisjoint(with: issuers))
        #expect(try await outputs(of: signer) == flags)
        try await lab.play("sign-request.sh", on: ["master2"])
        try await expectWorkingCluster()
        try await waitUntilHealthy()
    }
}
