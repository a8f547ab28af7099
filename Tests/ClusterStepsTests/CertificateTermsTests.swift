import ClusterModel
import RemoteShell
import RunEngine
import Testing

@testable import ClusterSteps

@Suite("Keys and lifetimes of new certificates")
struct CertificateTermsTests {
    private func lines(_ configuration: String, kubeadm: String) throws -> [String] {
        let version = try #require(KubernetesVersion(kubeadm))
        return try CertificateTerms(configuration: BlockYAML(configuration)).possible(for: version).lines(for: version)
    }

    @Test("they are those of kubeadm-config, as far as the master's kubeadm knows them")
    func configured() throws {
        let chosen = "encryptionAlgorithm: ECDSA-P384\ncertificateValidityPeriod: 720h30m0s\n"
        let periods = ["certificateValidityPeriod: 721h", "caCertificateValidityPeriod: 87600h"]
        #expect(try lines(chosen, kubeadm: "1.34.3") == [#"encryptionAlgorithm: "ECDSA-P384""#] + periods)
        #expect(try lines(chosen, kubeadm: "1.33.4") == [#"encryptionAlgorithm: "ECDSA-P256""#] + periods)
        let gate = "featureGates:\n  PublicKeysECDSA: true\n"
        #expect(try lines(gate, kubeadm: "1.29.4") == ["featureGates: { PublicKeysECDSA: true }"])
        #expect(try lines("apiServer: {}\n", kubeadm: "1.29.4") == [])
    }

    @Test("a lifetime that is not understood is refused", arguments: ["1y", "0s", "-5h", "99999999999999999999h"])
    func wrong(period: String) {
        #expect(throws: OperatorMessage.self) { try lines("certificateValidityPeriod: \(period)\n", kubeadm: "1.34.3") }
    }

    @Test(
        "a certificate is no model if it ends before it begins, or begins with its CA as up to kubeadm 1.30",
        arguments: ["1699913600", "1857681234"]
    )
    func noModel(end: String) {
        let leaf = IssuingMaster.Sample(["rsaEncryption", "4096", "1700000000", end])
        #expect(CertificateTerms(authority: nil, leaf: leaf).ofLeaves == "RSA-4096 keys, for 365 days")
    }
}

@Suite("Manifests as people write them")
struct ManifestReadingTests {
    @Test("aliases and merge keys are written out")
    func aliases() throws {
        let value = try JSONValue(yaml: "a: &p { port: 1, path: /x }\nb: *p\nc: { path: /y, <<: *p }\n")
        #expect(
            try value == JSONValue(yaml: "a: { port: 1, path: /x }\nb: { port: 1, path: /x }\nc: { port: 1, path: /y }")
        )
    }

    @Test("aliases that stand for too much, or for nothing, are refused")
    func bombs() {
        let wide =
            "a0: &a0 x\n"
            + (1...9).map { "a\($0): &a\($0) [\(Array(repeating: "*a\($0 - 1)", count: 9).listed)]" }.asText
        let deep = "a0: &a0 x\n" + (1...99).map { "a\($0): &a\($0) [*a\($0 - 1)]" }.asText
        for text in [wide, deep, "a: &a [*a]"] { #expect(throws: OperatorMessage.self) { try JSONValue(yaml: text) } }
    }

    @Test("other static pods count as readers by what they mount, if the kubelet starts them again")
    func readers() throws {
        func pod(_ name: String, _ path: String, policy: String = "Always") -> (String, String) {
            let text = """
                spec:
                  restartPolicy: \(policy)
                  volumes: [{ name: v, hostPath: { path: \(path) } }]
                  containers: [{ name: \(name), volumeMounts: [{ name: v, mountPath: /in/ }] }]
                """
            return ("/etc/kubernetes/manifests/\(name).yaml", text)
        }
        let texts = Dictionary(uniqueKeysWithValues: [
            pod("kube-vip", "/etc/kubernetes/super-admin.conf"), pod("proxy", "/etc/kubernetes/pki/"),
            pod("etcd", "/etc/kubernetes/pki/etcd"), pod("exporter", "/"), pod("other", "/etc/kubernetes/pki2"),
            pod("through-link", "/etc/kubernetes/ssl/ca.crt"),
            pod("once", "/etc/kubernetes/admin.conf", policy: "Never"), ("/etc/kubernetes/manifests/junk.yaml", "["),
        ])
        let answer = ProbeBatch.Answer(exitCode: 0, output: Array(FileTexts.packed(texts).utf8))
        let fact = StaticPodReaders(ClusterPaths())
        let real = RealPaths.Value(targets: ["/etc/kubernetes/pki": "/etc/kubernetes/ssl"])
        let readers = fact.readers(among: try fact.parse(answer), real)
        #expect(
            readers.map(\.mount) == [
                .init(container: "kube-vip", hostPath: "/etc/kubernetes/super-admin.conf", mountPath: "/in"),
                .init(container: "proxy", hostPath: "/etc/kubernetes/pki", mountPath: "/in"),
                .init(container: "through-link", hostPath: "/etc/kubernetes/ssl/ca.crt", mountPath: "/in"),
            ]
        )
        #expect(readers.map(\.readsKubeconfig) == [true, false, false])
    }
}
