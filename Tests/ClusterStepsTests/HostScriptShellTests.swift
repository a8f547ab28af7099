import ClusterModel
import RemoteShell
import RunEngine
import TestSupport
import Testing

@testable import ClusterSteps

@Suite("Windows and signed certificates, in a real shell")
struct HostScriptShellTests {
    private func run(_ command: RemoteCommand, _ trial: ShellTrial) async throws -> CommandResult {
        try await trial.connection(to: Cluster.sample().hosts[0]).run(command)
    }

    @Test(
        "the time left of 22:00-05:00",
        arguments: [
            ("UTC", "2026-06-01T21:59:59Z", nil), ("UTC", "2026-06-01T22:00:00Z", 420),
            ("UTC", "2026-06-02T05:00:00Z", nil),
            ("Asia/Seoul", "2026-06-01T19:30:00Z", 30), ("Europe/Berlin", "2026-03-28T21:00:00Z", 360),
        ] as [(String, String, Int?)]
    )
    func window(zone: String, now: String, minutes: Int?) async throws {
        let trial = try ShellTrial()
        defer { trial.remove() }
        let result = try await run(
            RemoteCommand(Script.windowLeft, [zone, "22:00", "05:00", "\(try #require(UTCMoment(now)).seconds)"]),
            trial
        )
        #expect(result.succeeded && result.output.text.lines.compactMap { Int($0) }.first == minutes.map { $0 * 60 })
    }

    @Test(
        "a signed certificate is checked against key, subject, names, usage and authority",
        arguments: [
            ("own /CN=api DNS:a serverAuth ca", nil), ("other /CN=api DNS:a serverAuth ca", "does not fit the key"),
            ("own /CN=x DNS:a serverAuth ca", "has the subject"),
            ("own /CN=api DNS:b serverAuth ca", "lacks the name DNS:a"),
            ("own /CN=api DNS:a clientAuth ca", "purpose"), ("own /CN=api DNS:a serverAuth other", "issuer"),
        ] as [(String, String?)]
    )
    func signed(offer: String, problem: String?) async throws {
        let trial = try ShellTrial()
        defer { trial.remove() }
        let make: StaticString = """
            cd "$1"; shift
            for n in ca other own; do openssl req -x509 -newkey ed25519 -nodes -keyout $n.key -out $n.crt -subj /CN=$n; done
            issue() { openssl req -x509 -key $1.key -subj $2 -addext subjectAltName=$3 -addext extendedKeyUsage=$4 -CA $5.crt -CAkey $5.key; }
            cp own.key apiserver.key; issue own /CN=api DNS:a serverAuth ca >apiserver.crt; issue "$@"
            """
        let certificate = try await run(RemoteCommand(make, [trial.root] + offer.words), trial).output.text
        let result = try await run(
            RemoteCommand(Script.signedCertificates, [trial.root, trial.root, "apiserver", certificate]),
            trial
        )
        #expect(
            result.succeeded == (problem == nil)
                && (result.errorOutput.text + result.output.text).contains(problem ?? "apiserver"),
            "\(result.errorOutput.text)"
        )
    }

    @Test("a zone that the host lacks is refused: date would take it for UTC")
    func unknownZone() async throws {
        let trial = try ShellTrial()
        defer { trial.remove() }
        let result = try await run(RemoteCommand(Script.windowLeft, ["Mars/Tharsis", "22:00", "05:00", "0"]), trial)
        #expect(!result.succeeded && result.errorOutput.text.contains("'Mars/Tharsis' (package tzdata)"))
    }

    @Test("the served certificate is asked for at the bound address, and silence proves nothing")
    func boundAddress() async throws {
        let trial = try ShellTrial()
        defer { trial.remove() }
        try trial.tree.write(
            "/manifests/kube-apiserver.yaml",
            "    - --bind-address=fd00::1\n    - --secure-port=8443\n"
        )
        try trial.tree.program("openssl", "exit 1")
        let result = try await run(RemoteCommand(Script.servesCertificate, [trial.root, trial.root]), trial)
        #expect(!result.succeeded && result.errorOutput.text.contains("does not answer at [fd00::1]:8443"))
    }
}
