import ClusterModel
import RemoteShell
import TestSupport
import Testing

@testable import ClusterSteps

@Suite("The shell and the environment of scripts")
struct OperatorScriptShellTests {
    /// Runs a command for a user whose login sets these variables.
    private func run(_ command: RemoteCommand, login: String = "true") async throws -> CommandResult {
        let transport = LocalTransport(
            host: try #require(HostName("worker1")),
            folder: "/nonexistent/rollbook",
            replacing: [("LC_ALL=C; PATH=", "\(login); LC_ALL=C; PATH=")]
        )
        return try await FramedConnection(transport, become: .no).run(command)
    }

    @Test(
        "a guard opens only for the right answer, whatever it is written for",
        arguments: [
            "#!/bin/bash\nif [[ $1 != 1 ]]; then exit 1; fi", "\n#! /usr/bin/env bash\nlist=(0 1); [ ${list[1]} = $1 ]",
            "#!/bin/bash -e\n[ $1 = 1 ]\ntrue", "#!/bin/sh\nif [[ $1 != 1 ]]; then exit 1; fi",
            "# it's a guard\nif [[ $1 != '1' ]]; then exit 1; fi", "if [ \"$1\" == 0 ]; then exit 1; fi",
            "if (( $1 != 1 )); then exit 1; fi", "[ $1 = 1 ] &>/dev/null",
            "if (( $(echo $1) != 1 )); then exit 1; fi", #"if [ "$EUID" -ge 0 ]; then [ $1 = 1 ]; fi"#,
            "[ ${1/1/yes} = yes ]", "a=x$1; [ ${a:1} = 1 ]", "#!/usr/bin/perl\nexit($ARGV[0] != 1)",
        ]
    )
    func guards(script: String) async throws {
        #expect(try await run(OperatorScript(script).command(["0"], as: .root)).exitCode == 1)
        #expect(try await run(OperatorScript(script).command(["1"], as: .root)).exitCode == 0)
    }

    @Test("a guard whose interpreter is missing stays closed")
    func missingInterpreter() async throws {
        #expect(try await run(OperatorScript("#!/no/bash\ntrue").command([], as: .root)).exitCode == 127)
    }

    @Test(
        "a script for /bin/sh stays there",
        arguments: [
            "grep '[[:space:]]$' f", "echo $((1 == 1))", "true # not [[ this ]]", "awk '$1 == 2' f", #"echo "a &> b""#,
            "echo ${1:-0} ${1%/*}",
        ]
    )
    func plain(script: String) { #expect(OperatorScript(script).interpreter == ["/bin/sh"]) }

    @Test("only the operator's scripts get the settings of the login, and all get its proxy")
    func environment() async throws {
        let login = #"export HOME=/home/ops TAR_OPTIONS="--exclude *.key" GZIP= https_proxy=proxy; unset KUBERC"#
        let script: StaticString = #"echo "$HOME,${TAR_OPTIONS-none},${GZIP-none},${KUBERC-none},$https_proxy""#
        #expect(
            try await run(RemoteCommand(script), login: login).output.text
                == "/nonexistent/rollbook,none,none,off,proxy\n"
        )
        let own = OperatorScript(script.description).command([], as: .root)
        #expect(try await run(own, login: login).output.text == "/home/ops,--exclude *.key,,none,proxy\n")
    }

    @Test("a download takes the proxy from .curlrc, and nothing that changes its output")
    func download() async throws {
        let tree = try HostTree(try #require(HostName("worker1")))
        defer { tree.remove() }
        try tree.write("/.curlrc", "write-out = more\nproxy = http://127.0.0.1:1\nnoproxy = none\n")
        try tree.write("/sum", "abc")
        let command = RemoteCommand(Script.releaseTexts, ["file://\(tree.root)/sum", "http://127.0.0.1:2/"])
        let said = try await run(command, login: "export HOME=\(tree.root)").output.text
        #expect(said.contains(" text abc\n") && said.contains("127.0.0.1 port 1"), "\(said)")
    }
}
