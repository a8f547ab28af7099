import ClusterModel
import RemoteShell
import TestSupport
import Testing

@testable import ClusterSteps

@Suite("The cheap ways to ask a host, in a real shell")
struct QuickQuestionsShellTests {
    private let host: HostTree

    init() throws { host = try HostTree(try #require(HostName("master1"))) }

    @Test("one answer of systemd gives the state of each unit, but is-enabled has the last word without a link")
    func units() async throws {
        defer { host.remove() }
        let shown = [
            "UnitFileState=enabled\nLoadState=loaded\nActiveState=failed\n",
            "LoadState=not-found\nActiveState=inactive\nUnitFileState=\n",
            "LoadState=loaded\nActiveState=active\nUnitFileState=enabled\n",
        ]
        try host.write("/etc/systemd/system/multi-user.target.wants/a.service", "")
        try host.write("/shown", shown.joined(separator: "\n"))
        try host.program("systemctl", "case $* in show*) cat @/shown ;; 'is-enabled c') echo disabled ;; esac")
        let printed = try await host.run(RemoteCommand([Script.unitStates, "print_unit_states a b c d"], []))
        #expect(printed.text == ["a failed enabled", "b inactive none", "c active disabled", "d none none"].asText)
    }

    @Test(
        "a unit that systemd remembers as disabled is asked about again if it has a link",
        arguments: [nil, "/etc/systemd/system/b.target.requires", "/run/systemd/system/b.target.wants"]
    )
    func disabledUnit(folder: String?) async throws {
        defer { host.remove() }
        if let folder {
            _ = try await host.run(RemoteCommand(#"mkdir -p "$1" && ln -s gone "$1/a.service""#, [host.root + folder]))
        }
        try host.write("/shown", "LoadState=loaded\nActiveState=active\nUnitFileState=disabled\n")
        try host.program("systemctl", "case $1 in show) cat @/shown ;; *) echo enabled ;; esac")
        let printed = try await host.run(RemoteCommand([Script.unitStates, "print_unit_states a"], []))
        #expect(printed.text == "a active \(folder == nil ? "disabled" : "enabled")\n")
    }

    @Test(
        "curl gets the CA, the certificate and the key of a plain kubeconfig, and is not used for any other",
        arguments: [
            ("client-key-data: a2V5", true), ("client-key-data: a2V5\r\n", true), ("client-key: /key", false),
            ("client-key-data: a2V5\n  token: x", false), ("client-key-data: a2V5\nclient-key-data: a2V5", false),
            ("client-key-data: a2V5!!!!", false), ("client-key-data:", false),
        ]
    )
    func credentials(rest: String, isPlain: Bool) async throws {
        defer { host.remove() }
        let embedded = "  client-certificate-data: Y2VydA==\n  certificate-authority-data: Y2E=\n"
        try host.write("/kubernetes/admin.conf", embedded + rest)
        try host.program("curl", "cat; cat <&3; cat <&4")
        try host.program("kubectl", "echo kubectl")
        let script: StaticString = #"set_up_api "$@"; get_raw /readyz; echo $api_answer"#
        let command = RemoteCommand(
            [Script.apiGet, script],
            [host.root + "/kubernetes", "127.0.0.1", "1", "30"]
        )
        #expect(try await host.run(command).text == (isPlain ? "ca cert key\n" : "kubectl\n"))
    }

    @Test(
        "a kubeconfig's server is read as people save it, and only a name counts as a name",
        arguments: [
            ("    server: https://api.example:6443\r\n", "https://api.example:6443|api.example"),
            ("# server: https://old\n  server: https://api # new", "https://api|api"),
            ("  - server:  'https://10.0.0.1:6443'\n", "https://10.0.0.1:6443|"),
            ("  server: https://[fd00::1]:6443\n", "https://[fd00::1]:6443|"),
            ("users:\nclusters:\n  server: \"https://api:6443\"\n", "https://api:6443|api"),
            ("  tls-server-name: x\n", "|"),
        ]
    )
    func server(text: String, expected: String) async throws {
        defer { host.remove() }
        try host.write("/conf", text)
        let script: StaticString = #"find_endpoint_name "$1"; echo "$(server_of "$1")|$tls_name""#
        let command = RemoteCommand([Script.apiEndpoint, script], [host.root + "/conf"])
        #expect(try await host.run(command).output == Array((expected + "\n").utf8))
    }

    @Test("a server that hangs or shows no certificate does not hide the others", arguments: ["exit 1", "sleep 60"])
    func certificates(second: String) async throws {
        defer { host.remove() }
        let answer = "echo CONNECTED; echo -----BEGIN CERTIFICATE-----; echo of $3"
        try host.program("openssl", "case $3 in b:2) \(second) ;; *) \(answer) ;; esac")
        let script: StaticString = "print_served_certificates a:1 /a b:2 /b c:3 '/c c'"
        let printed = try await host.run(RemoteCommand([Script.servedCertificates, script], []))
        let begin = ">-----BEGIN CERTIFICATE-----"
        let answers = printed.text.split(separator: "served ").sorted()
        #expect(answers == ["1 /a\n\(begin)\n>of a:1\n", "3 /c c\n\(begin)\n>of c:3\n"])
    }

    @Test("the probe reports the name server's code, or that it does not answer", arguments: [true, false])
    func probe(answers: Bool) async throws {
        defer { host.remove() }
        let script: StaticString = #"""
            timeout_factor=$(($1 ? 10 : 1))
            perl -MIO::Socket::INET -e '
                alarm 60; $| = 1;
                my $server = IO::Socket::INET->new(LocalAddr => "127.0.0.1", Proto => "udp");
                print $server->sockport, "\n";
                for (1 .. $ARGV[0]) {
                    $server->recv(my $query, 512);
                    my $is_right = $query eq "RB\1\0\0\1\0\0\0\0\0\0\12kubernetes\3lab\0\0\1\0\1";
                    $server->send("RB\205" . ($is_right ? "\203" : "\201"));
                }' "$1" | { read -r port; make_query kubernetes.lab.; resolves "127.0.0.1/$port" dns; }
            """#
        let printed = try await host.run(RemoteCommand([Script.serviceProbing, script], [answers ? "1" : "0"]))
        #expect(printed.text == "dns\t127.0.0.1\t\(answers ? "3" : "none")\n")
    }
}
