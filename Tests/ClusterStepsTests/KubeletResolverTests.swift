import Testing

@testable import ClusterSteps

@Suite("Which file of name servers a kubelet will ask for")
struct KubeletResolverTests {
    private static let configuration = "kind: KubeletConfiguration\nresolvConf: /of-cluster\n"

    @Test(
        "a patch wins over the configuration",
        arguments: [
            ("kubeletconfiguration.yaml", "resolvConf: /own # why\r\n", "/own"),
            ("kubeletconfiguration+merge.json", #"{"maxPods":9,"resolvConf":"/own"}"#, "/own"),
            ("kubeletconfiguration.yaml", "resolvConf: /first\n---\nresolvConf: '/own'\n", "/own"),
            ("kubeletconfiguration.yaml", "resolvConf: null\n", ""),
            ("kubeletconfiguration+json.yaml", "- op: remove\n  path: /resolvConf\n", ""),
            ("kubeletconfiguration.yaml", "# resolvConf: /own\nmaxPods: 9\n", "/of-cluster"),
            ("kubeletconfiguration.yaml.old", "resolvConf: /own\n", "/of-cluster"),
            ("etcd.yaml", "resolvConf: /own\n", "/of-cluster"),
        ]
    )
    func patched(name: String, text: String, path: String) {
        #expect(KubeletResolver(in: Self.configuration, patches: ["/srv/\(name)": text], flags: []).path == path)
    }

    @Test("of two patches the later one counts")
    func ordered() {
        let patches = [
            "/p/kubeletconfiguration1.yaml": "resolvConf: /b", "/p/kubeletconfiguration0.yaml": "resolvConf: /a",
        ]
        #expect(KubeletResolver(in: Self.configuration, patches: patches, flags: []).path == "/b")
    }

    @Test(
        "a flag wins over both, and what only the kubelet can tell is not guessed",
        arguments: [
            (["KUBELET_EXTRA_ARGS=\"--resolv-conf=/own --v=2\""], "/own"),
            (["Environment='ARGS=--resolv-conf /own'"], "/own"),
            (["#KUBELET_EXTRA_ARGS=--resolv-conf=/own"], "/patched"),
            (["A=--resolv-conf=/one", "B=--resolv-conf=/other"], ""),
            (["ExecStart=kubelet --resolv-conf=/etc/$FILE"], ""),
            (["A=--config-dir=/etc/kubelet.d"], ""),
        ]
    )
    func flagged(flags: [String], path: String) {
        let patches = ["/p/kubeletconfiguration.yaml": "resolvConf: /patched"]
        #expect(KubeletResolver(in: Self.configuration, patches: patches, flags: flags).path == path)
    }
}
