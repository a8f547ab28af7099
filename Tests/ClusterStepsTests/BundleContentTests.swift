import ClusterModel
import TestSupport
import Testing

@testable import ClusterSteps

@Suite("What goes into a bundle")
struct BundleContentTests {
    private static let start = UTCMoment(seconds: 1_798_369_200)
    private static let stamp = "2026-12-27T11:00:05Z"

    /// Each item is `KIND NAME` and its text, as one host sent them.
    private func bundle(_ items: KeyValuePairs<String, String>, extent: String = "whole") -> DiagnosticBundle {
        let sent =
            items.map { "\u{1E}\($0.replacing(" ", with: " \(extent) "))\n\($1)\n" }.joined() + "\u{1E}end whole end\n"
        let part = BundlePart(place: "m1", items: BundleItem.all(in: Array(sent.utf8)).items)
        return DiagnosticBundle([part], of: .sample(), since: Self.start)
    }

    private func text(of bundle: DiagnosticBundle) -> String { bundle.files.map(\.bytes.text).joined() }

    @Test(
        "a secret in a log goes, and the line's other words stay",
        arguments: [
            "password=hunter user=a", "PASSWORD: hunter", #"{"clientSecret":"hunter \" two","a":1}"#,
            #"e="{\"api_key\": \"hunter\"}""#,
            "Authorization: Bearer hunter", "authorization: Token hunter",
            "container &Container{Name:a,Args:[-p hunter],} start failed", "EnvVar{Name:A,Value:hunter,ValueFrom:nil,}",
            #"'apiVersion' is missing in '{\"a\":\"hunter\"}'"#, #"{"kind":"Secret","data":{"a":"hunter"}}"#,
            "map[Authorization:[Basic hunter]]", "redis://:hun@ter@db:1/0", "https://hunter@git.example",
            "tool --token hunter -v", #"["--password", "hunter"]"#, "the password is hunter2.",
            "x abcdef.hunter0123456789",
            "eyJhbGciOiJSUzI1NiJ9.hunter.x", #"k="-----BEGIN PRIVATE KEY-----\nhunter\n-----END PRIVATE KEY-----""#,
            "-----BEGIN RSA PRIVATE KEY-----\n12:00 F hunter==\n-----END RSA PRIVATE KEY-----",
            #""ExecSync cmd from runtime service failed" cmd=["mysqladmin","ping","-phunter"]"#,
            #"Liveness probe failed: command "redis-cli -a hunter ping" timed out"#,
            "Exec lifecycle hook ([sh -c mysql -phunter]) for Container a failed",
            "container &Container{Name:a,Command:[sh -c set -e\nmysql -phunter\n],} start failed",
            "key QUJDREVGR0hJSktMTU5PUFFSU1RVVldYhunter12=",
        ]
    )
    func secret(line: String) {
        let made = bundle(["journal logs/a.log": "before \(line)"])
        #expect(
            !text(of: made).contains("hun") && text(of: made).hasPrefix("before ") && made.redactions > 0,
            "\(text(of: made))"
        )
    }

    @Test(
        "ordinary lines stay whole",
        arguments: [
            "--token-auth-file=/etc/tokens.csv --enable-bootstrap-token-auth=true --tls-private-key-file=/pki/a.key",
            "Pulled https://registry.example/v2/app@sha256:0123456789abcdef0123456789abcdef0123456789abcdef",
            #"{"key":"/registry/leases/kube-system/kube-scheduler","password":""}"#,
            "the token has expired; secret not found",
            #"secret "db1-creds" not found; failed to list *v1.Secret: secrets burstTokens=10"#,
            "k8s.io/apiserver/pkg/endpoints/filters.WithAuthorization.func1 /var/lib/kubelet/pods/1234/volumes",
        ]
    )
    func ordinary(line: String) { #expect(text(of: bundle(["journal logs/a.log": line])) == line + "\n") }

    @Test(
        "a dumped object hides the next line only if it may continue there",
        arguments: [
            (#"{"kind":"Secret","data":{"a":"hunter"}}"#, true), (#"{"kind":"Secret","data":{"a":"hunter","#, false),
            (#"cmd=["mysql","-phunter"]"#, true), (#"cmd=[sh -c echo {"data":{"a":"hunter"}}"#, false),
        ]
    )
    func afterDump(dump: String, isComplete: Bool) {
        let log = [dump, "master1 is DOWN"].map { "\(Self.stamp) a[1]: \($0)" }.asText
        let made = text(of: bundle(["journal logs/a.log": log]))
        #expect(made.contains("master1 is DOWN") == isComplete && !made.contains("hunter"), "\(made)")
    }

    @Test("what a manifest shows to be secret goes from every log, in any encoding")
    func learned() {
        let manifest =
            "kind: Pod\nspec: { containers: [{ command: [etcd, --name=master1], env: [{ name: A, value: 'Tr0ub4&/x' }] }] } # hunter"
        let log =
            "Tr0ub4&/x VHIwdWI0Ji94 bWU6VHIwdWI0Ji94 dTpUcjB1YjQmL3g= 547230756234262f78 Tr0ub4%26%2Fx Tr0ub4\\u0026/x master1"
        let made = text(of: bundle(["journal logs/a.log": log, "document manifests/etcd.yaml": manifest]))
        #expect(
            made.ranges(of: "[redacted]").count == 8 && made.contains("--name=master1") && !made.contains("hunter"),
            "\(made)"
        )
    }

    @Test("of a configuration, only what is known to be harmless stays")
    func configuration() {
        let made = text(
            of: bundle([
                "haproxy haproxy/a.cfg":
                    "listen a # hunter\n server m 10.0.1.1:6443 check\n stats auth a:hunter\n setenv X hunter",
                "keepalived keepalived/a.conf":
                    "$P=hunter\npriority 100\nauthentication { auth_pass hunter }\nscript \"/bin/c hunter\"",
                "document manifests/c.yaml":
                    "args: ['--password hunter', '--user=root:hunter', 'P=hunter A_ARGS=--v=2']",
                "document manifests/b.yaml": "env: [{ value: hunter",
                "flags kubelet/kubeadm-flags.env": #"KUBELET_KUBEADM_ARGS="--v=2 --token=hunter""#,
            ])
        )
        #expect(!made.contains("hunter"), "\(made)")
        for kept in ["server m 10.0.1.1:6443 check", "priority 100", "/bin/c", "is not valid YAML", "--v=2"] {
            #expect(made.contains(kept))
        }
    }

    @Test("a cut log loses its broken first line and says so, unless it reaches back far enough")
    func cut() {
        let cut = bundle(["journal logs/a.log": "unter2\n\(Self.stamp) a[1]: new"], extent: "cut")
        #expect(
            cut.files[0].cut?.hasSuffix("before 2026-12-27T11:00:05.000Z") == true && !text(of: cut).contains("unter2")
        )
        let enough = bundle(
            ["journal logs/a.log": "x\n2026-12-27T19:59:00+09:00 a[1]: old\n\(Self.stamp) a[1]: new"],
            extent: "cut"
        )
        #expect(enough.files[0].cut == nil && text(of: enough) == "\(Self.stamp) a[1]: new\n")
    }

    @Test("a host chooses no path outside of its folder, and an item that did not end is dropped")
    func names() {
        let (items, isComplete) = BundleItem.all(
            in: Array("\u{1E}state whole ../../a b\nx\n\u{1E}state whole /../a\nx\n\u{1E}state whole c\npass".utf8)
        )
        #expect(items.map(\.name) == ["_../_..", "_../a"] && !isComplete)
    }

    @Test("errors and changes are events; repeated ones are one")
    func events() {
        let scheduler = [
            "I1227 11:00:05.1 1 a.go:1] fine", "E1227 11:00:05.1 1 a.go:1] lost 1", "E1227 11:00:06.1 1 a.go:1] lost 2",
            "Error: unknown flag: --x",
        ].map { "\(Self.stamp) stderr F \($0)" }
        let made = bundle([
            "container logs/kube-scheduler.pod.log": scheduler.asText,
            "journal logs/kubelet.log": "2026-12-27T11:00:01Z systemd[1]: Stopped kubelet.service",
            "journal logs/kernel.log": "\(Self.stamp) kernel: Write protecting the kernel read-only data",
        ])
        #expect(
            made.events.map { "\($0.weight) \($0.count) \($0.text)" } == [
                "change 1 Stopped kubelet.service", "error 2 lost 1", "failure 1 Error: unknown flag: --x",
            ]
        )
    }

    @Test("any bytes are read without a trap")
    func anyBytes() {
        var random = SplitMix64(seed: 7)
        let pieces = [
            "password", "--token", "=", ":", " ", "\"", "\\", "'", "[", "://", "@", ",", "Bearer ", "is ", "\n", "é",
            "a1", Self.stamp, "E1227 ",
            "] ", "-----BEGIN", "-----END", "PRIVATE KEY-----", "{", "_ARGS=",
        ]
        for _ in 0..<150 {
            let text = (0..<30).map { _ in pieces[Int.random(in: pieces.indices, using: &random)] }.joined()
            let made = bundle([
                "journal a": text, "container b": text, "haproxy c": text, "keepalived d": text, "flags e": text,
                "document f": text,
            ])
            #expect(made.files.allSatisfy { $0.bytes.last == 0x0A })
        }
    }
}
