import Testing

@testable import ClusterSteps

@Suite("Which file of name servers a kubelet will ask for")
struct KubeletResolverTests {
    private static let configuration = "kind: KubeletConfiguration\nresolvConf: /of-cluster\n"
    private static let none = KubeletUnitFlags(among: [:], manager: .apt)
    private static let (deb, rpm) = ("/etc/default/kubelet", "/etc/sysconfig/kubelet")
    private static let unit = "/etc/systemd/system/kubelet.service.d/20-own.conf"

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
        #expect(KubeletResolver(in: Self.configuration, patches: ["/srv/\(name)": text], flags: Self.none).path == path)
    }

    @Test("of two patches the later one counts")
    func ordered() {
        let patches = [
            "/p/kubeletconfiguration1.yaml": "resolvConf: /b", "/p/kubeletconfiguration0.yaml": "resolvConf: /a",
        ]
        #expect(KubeletResolver(in: Self.configuration, patches: patches, flags: Self.none).path == "/b")
    }

    @Test(
        "a flag wins over both, and what only the kubelet can tell is not guessed",
        arguments: [
            ([deb: "KUBELET_EXTRA_ARGS=\"--fail-swap-on --resolv-conf=/own --v=2\""], "/own"),
            ([unit: "Environment='ARGS=--resolv-conf /own'"], "/own"),
            ([deb: "#KUBELET_EXTRA_ARGS=--resolv-conf=/own"], "/patched"),
            ([rpm: "A=--resolv-conf=/own", unit + ".bak": "B=--resolv-conf=/own"], "/patched"),
            ([rpm: "A=--resolv-conf=/own", unit: "EnvironmentFile=-" + rpm], "/own"),
            ([deb: "A=--resolv-conf=/one", unit: "B=--resolv-conf=/other"], ""),
            ([unit: "ExecStart=kubelet --resolv-conf=/etc/$FILE"], ""),
            ([deb: "A=--config-dir=/etc/kubelet.d"], ""),
        ]
    )
    func flagged(files: [String: String], path: String) {
        let patches = ["/p/kubeletconfiguration.yaml": "resolvConf: /patched"]
        let flags = KubeletUnitFlags(among: files, manager: .apt)
        #expect(KubeletResolver(in: Self.configuration, patches: patches, flags: flags).path == path)
    }
}
