import ClusterModel
import Foundation
import RemoteShell
import TestSupport
import Testing

@testable import ClusterSteps

@Suite("The kubeadm that an upgrade keeps, in a real shell")
struct KeptKubeadmShellTests {
    /// `echo` is a binary that answers `version -o short` with `v` and this.
    private static let running = "ersion -o short"

    @Test("a binary is kept, and a wrapper, which would start the new kubeadm, is not", arguments: [true, false])
    func kept(isBinary: Bool) async throws {
        let tree = try HostTree(try #require(HostName("master1")))
        defer { tree.remove() }
        try tree.program("df", #"printf 'head\ndisk 100000000 0 100000000\n'"#)
        try tree.program("kubeadm", #"echo "$@""#)
        if isBinary {
            try FileManager.default.removeItem(atPath: tree.root + "/bin/kubeadm")
            try FileManager.default.createSymbolicLink(
                atPath: tree.root + "/bin/kubeadm",
                withDestinationPath: "/bin/echo"
            )
        }
        let folder = tree.root + "/upgrade"
        let answer = try await tree.run(RemoteCommand(Script.fetchUpgrade, [folder, "", "", "", Self.running]))
        #expect(answer.text == "[packages]\n[images]\n")
        #expect(FileManager.default.isExecutableFile(atPath: "\(folder)/\(Self.running)/kubeadm") == isBinary)
    }
}
