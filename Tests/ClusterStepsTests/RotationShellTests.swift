import ClusterModel
import Foundation
import RemoteShell
import RunEngine
import TestSupport
import Testing

@testable import ClusterSteps

@Suite("A master's certificates, issued and rotated in a real shell")
struct RotationShellTests {
    private static let leaves = ["apiserver", "etcd-peer", "front-proxy-client", "admin.conf"]
    private let tree: HostTree
    private var paths = ClusterPaths()

    init() async throws {
        tree = try HostTree(try #require(HostName("master1")))
        paths.kubernetes = tree.root + "/kubernetes"
        paths.pki = tree.root + "/kubernetes/pki"
        try tree.write("/kubernetes/manifests/etcd.yaml", "")
        try tree.write(
            "/kubernetes/manifests/kube-controller-manager.yaml",
            "    - \"--cluster-signing-cert-file=@/kubernetes/pki/ca.crt\"\n    - --v=2\n"
        )
        try tree.write(
            "/kubernetes/admin.conf",
            "    certificate-authority-data: x\n    client-certificate-data: x\n    client-key-data: x\n"
        )
        try await run(
            """
            set -e; mkdir -p "$1/etcd"; cd "$1"
            for name in ca front-proxy-ca etcd/ca; do
                openssl ecparam -name prime256v1 -genkey -out $name.key
                openssl req -x509 -key $name.key -subj "/CN=old-$(echo $name | tr / -)" -out $name.crt
            done
            """
        )
    }

    @discardableResult
    private func run(_ script: StaticString, _ arguments: [String] = []) async throws -> String {
        let answer = try await tree.run(paths.command(script, arguments))
        try #require(answer.exitCode == 0, "\(String(decoding: answer.errorOutput, as: UTF8.self))")
        return answer.text
    }

    /// The API server has no port, so that nothing is dialled.
    private func issue(_ names: [String], serviceRange: String = "10.96.0.0/12") async throws {
        try tree.write(
            "/kubernetes/manifests/kube-apiserver.yaml",
            """
                - --advertise-address=192.0.2.1
                - '--advertise-address=192.0.2.11' # the last one counts\r
                - --service-cluster-ip-range=\(serviceRange)\r

            """
        )
        try await run(Script.recoverCertificates, ["run", "DNS:api.example"] + names)
    }

    private func text(_ path: String) throws -> String {
        try String(contentsOfFile: paths.kubernetes + path, encoding: .utf8)
    }

    private func issuer(of name: String) async throws -> String {
        try await run("openssl x509 -noout -issuer -in \"$1/$3.crt\"", [name])
    }

    @Test(
        "a lost certificate of the API server gets kubeadm's names",
        arguments: [
            ("10.96.0.0/12", "10.96.0.1"), ("10.0.0.128/25,fd00::/108", "10.0.0.129"),
            ("fd00::/108", "FD00:0:0:0:0:0:0:1"), ("fd00::1000/116", "FD00:0:0:0:0:0:0:1001"),
        ]
    )
    func names(range: String, address: String) async throws {
        defer { tree.remove() }
        try await issue(["apiserver"], serviceRange: range)
        let listed = try await run("openssl x509 -noout -ext subjectAltName -in \"$1/apiserver.crt\" | tr , '\\n'")
        let names = Set(listed.lines.map { $0.trimmingCharacters(in: .whitespaces) })
        #expect(Set(names.filter { $0.hasPrefix("IP") }) == ["IP Address:192.0.2.11", "IP Address:\(address)"])
        #expect(names.isSuperset(of: ["DNS:api.example", "DNS:kubernetes.default.svc"]))
    }

    @Test("after each phase, also a repeated one, every leaf is sound; in the end only the new CAs are left")
    func rotated() async throws {
        defer { tree.remove() }
        try await issue(Self.leaves)
        for phase in RotationPhase.allCases where phase != .clear {
            for _ in 1...2 { try await run(Script.rotateAuthorities, [phase.rawValue]) }
            let fact = PKIState(paths)
            let state = try fact.parse(try await tree.run(fact.command))
            let now = UTCMoment(seconds: Int64(Date.now.timeIntervalSince1970))
            for name in Self.leaves + ["ca", "etcd/ca"] {
                #expect(try #require(state[name]).problem(at: now) == nil, "\(name) after \(phase)")
            }
            #expect(try await issuer(of: "etcd/peer").contains("old-") == (phase < .issue), "\(phase)")
            #expect(try await issuer(of: "apiserver").contains("old-") == (phase < .serve), "\(phase)")
            let trustsBoth = phase != .create && phase != .drop
            #expect(try text("/pki/ca.crt").ranges(of: "BEGIN").count == (trustsBoth ? 2 : 1), "\(phase)")
            let signer = trustsBoth ? "/pki/rotation/signing.crt" : "/pki/ca.crt"
            #expect(try text("/manifests/kube-controller-manager.yaml").contains(signer), "\(phase)")
        }
    }

    @Test("a bundle is not written without the new CA")
    func newOneLost() async throws {
        defer { tree.remove() }
        try await issue([])
        try await run(Script.rotateAuthorities, ["create"])
        try await run(Script.rotateAuthorities, ["accept"])
        let before = try text("/pki/ca.crt")
        try FileManager.default.removeItem(atPath: paths.pki + "/rotation/new/ca.crt")
        #expect(try await tree.run(paths.command(Script.rotateAuthorities, ["accept"])).exitCode == 1)
        #expect(try text("/pki/ca.crt") == before)
    }
}
