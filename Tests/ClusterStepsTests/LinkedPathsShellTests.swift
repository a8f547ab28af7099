import ClusterModel
import Foundation
import RemoteShell
import RunEngine
import TestSupport
import Testing

@testable import ClusterSteps

@Suite("A master whose pki is a link to ssl")
struct LinkedPathsShellTests {
    private let tree: HostTree

    init() throws {
        tree = try HostTree(try #require(HostName("master1")))
        for name in ["apiserver.crt", "oidc.crt", "unused.key"] { try tree.write("/kube/ssl/\(name)", name) }
        try FileManager.default.createSymbolicLink(atPath: tree.root + "/kube/pki", withDestinationPath: "ssl")
    }

    @Test("a joining master does not get this master's own certificate under its other name")
    func sharedFiles() async throws {
        defer { tree.remove() }
        try tree.write(
            "/kube/manifests/kube-apiserver.yaml",
            """
            spec:
              containers:
              - command:
                - kube-apiserver
                - --tls-cert-file=@/kube/ssl/apiserver.crt
                - --oidc-ca-file=@/kube/ssl/oidc.crt
              volumes:
              - hostPath:
                  path: @/kube/ssl

            """
        )
        let files = try await tree.run(
            RemoteCommand(Script.sharedFiles, [tree.root + "/kube/pki", tree.root + "/kube"])
        )
        #expect(files.text.lines.filter { $0.contains("/ssl/") } == [tree.root + "/kube/ssl/oidc.crt"])
    }

    @Test("both names of a file are equal, also before it exists")
    func realPaths() async throws {
        defer { tree.remove() }
        let paths = ["pki/keys.yaml", "ssl//keys.yaml", "ssl/other.yaml"].map { "\(tree.root)/kube/\($0)" }
        let fact = RealPaths(of: paths)
        let real = try fact.parse(try await tree.run(fact.command))
        #expect(real[paths[0]] == real[paths[1]] && real[paths[0]] != real[paths[2]])
    }
}
