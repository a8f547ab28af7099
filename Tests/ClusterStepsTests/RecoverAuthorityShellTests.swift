import ClusterModel
import Foundation
import RemoteShell
import RunEngine
import TestSupport
import Testing

@testable import ClusterSteps

/// The judge is rclone, a Go program like all of Kubernetes: openssl accepts what Go does not.
@Suite("An expired CA with valid leaves, in a real shell")
struct RecoverAuthorityShellTests {
    private let tree: HostTree
    private var paths = ClusterPaths()

    init() async throws {
        tree = try HostTree(try #require(HostName("master1")))
        paths.kubernetes = tree.root + "/kubernetes"
        paths.pki = tree.root + "/kubernetes/pki"
        try tree.write("/kubernetes/manifests/kube-apiserver.yaml", "")
        // Like Go, and unlike its own default, openssl is made to encode the name as a PrintableString.
        try tree.write("/kubernetes/pki/config", "[req]\nstring_mask=default\ndistinguished_name=name\n[name]\n")
        try await shell(
            """
            set -e; cd "$1"
            for name in ca apiserver; do openssl ecparam -name prime256v1 -genkey -out $name.key; done
            openssl req -config config -x509 -key ca.key -subj /CN=kubernetes -out valid.crt \
                -addext basicConstraints=critical,CA:TRUE,pathlen:0 -addext subjectKeyIdentifier=hash
            openssl req -new -key apiserver.key -subj /CN=kube-apiserver -addext subjectAltName=IP:127.0.0.1 |
                openssl x509 -req -copy_extensions copy -CA valid.crt -CAkey ca.key -out apiserver.crt
            openssl x509 -in valid.crt -signkey ca.key -days 0 -out ca.crt; sleep 1
            """
        )
    }

    @discardableResult
    private func shell(_ script: StaticString) async throws -> String { try await run(paths.command(script)) }

    @discardableResult
    private func run(_ command: RemoteCommand) async throws -> String {
        let answer = try await tree.run(command)
        try #require(answer.exitCode == 0, "\(String(decoding: answer.errorOutput, as: UTF8.self))")
        return answer.text
    }

    private func recover() async throws { try await run(paths.command(Script.recoverAuthority, ["run", "ca", "new"])) }

    /// What a Go client that trusts ca.crt says of a server with apiserver.crt; empty if it accepts it.
    private func complaintOfGo() async throws -> String {
        try await shell(
            """
            cd "$1"; rm -f said; mkfifo said
            timeout 60 openssl s_server -accept 127.0.0.1:0 -cert apiserver.crt -key apiserver.key -www >said 2>/dev/null &
            exec 3<said
            while read -r word address <&3 && [ "$word" != ACCEPT ]; do :; done
            env -i rclone --config= --retries=1 --low-level-retries=1 -q --ca-cert ca.crt \
                copyurl --stdout "https://$address/page" 2>&1 >/dev/null
            kill $!
            """
        )
    }

    private func state(_ name: String) async throws -> PKIState.Certificate {
        let fact = PKIState(paths)
        return try #require(try fact.parse(try await tree.run(fact.command))[name])
    }

    @Test("Go programs accept the leaves again, and the CA keeps its constraints")
    func recovered() async throws {
        defer { tree.remove() }
        #expect(try await complaintOfGo().contains("expired"))
        try await recover()
        #expect(try await complaintOfGo() == "")
        #expect(try await state("apiserver").condition == .sound)
        let authority = try await state("ca")
        #expect(authority.condition == .sound && authority.end.seconds - authority.start.seconds >= 3649 * 86400)
        #expect(try await shell(#"openssl x509 -in "$1/ca.crt" -noout -ext basicConstraints"#).contains("pathlen:0"))
    }

    @Test("a CA that another one has signed is known as such, and that is refused in the plan")
    func intermediate() async throws {
        defer { tree.remove() }
        let fact = PKIState(paths)
        #expect(try fact.parse(try await tree.run(fact.command)).intermediates == [])
        try await shell(
            """
            cd "$1" && openssl req -x509 -key apiserver.key -subj /CN=root -out root.crt &&
                openssl x509 -in valid.crt -CA root.crt -CAkey apiserver.key -days 0 -out ca.crt && sleep 1
            """
        )
        let answer = try await tree.run(fact.command)
        let sample = Cluster.sample(masters: 1, workers: 0, loadBalancers: 0)
        let trial = EngineTrial(Cluster(id: sample.id, paths: paths, hosts: sample.hosts), registry: .shipped)
        trial.hosts["master1"].responder = { _, _, _ in CommandResult(text: answer.text) }
        var views = StepServices()
        views.add(trial.time as any TimeSource)
        let step = ShellTrial.call(RecoverAuthorities.kind, [:])
        let plan = try await trial.plan(.toy([.toy(on: "masters", [step])]), views: views)
        #expect(plan.summary().hasPrefix("blocked: ca ") && plan.summary().hasSuffix("another CA has signed it"))
    }

    @Test("no certificate is written while an earlier attempt still runs")
    func besideEarlierAttempt() async throws {
        defer { tree.remove() }
        try tree.program("flock", "exit 1")
        let sums = try await shell(#"sha256sum "$1"/*"#)
        let repairs = [
            paths.command(Script.recoverAuthority, ["run", "ca", "new"]),
            paths.command(Script.recoverCertificates, ["run", "", "apiserver", "renew"]),
            paths.command(Script.recoverSigned, ["run", "apiserver", try await shell(#"cat "$1/apiserver.crt""#)]),
        ]
        for repair in repairs {
            let answer = try await tree.run(repair)
            #expect(answer.exitCode == 1 && String(decoding: answer.errorOutput, as: UTF8.self).contains("still runs"))
        }
        #expect(try await shell(#"sha256sum "$1"/*"#) == sums)
    }

    @Test("the other certificates of ca.crt stay")
    func bundle() async throws {
        defer { tree.remove() }
        let other = try await shell(#"tee -a "$1/ca.crt" <"$1/valid.crt""#)
        try await recover()
        let text = try await shell(#"cat "$1/ca.crt""#)
        #expect(text.hasSuffix(other) && text.ranges(of: "BEGIN CERTIFICATE").count == 2)
    }
}
