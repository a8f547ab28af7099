import ClusterModel
import Foundation
import RemoteShell
import TestSupport
import Testing

@testable import ClusterSteps

@Suite("The kubeadm that an upgrade keeps, in a real shell")
struct KeptKubeadmShellTests {
    @Test(
        "a binary of the old or the new version is kept, and a wrapper, which would start another kubeadm, is not",
        arguments: [true, false],
        [true, false]
    )
    func kept(isBinary: Bool, isNew: Bool) async throws {
        let tree = try HostTree(try #require(HostName("master1")))
        defer { tree.remove() }
        try tree.program("df", #"printf 'head\ndisk 100000000 0 100000000\n'"#)
        let version = isNew ? "1.36.3" : "1.35.6"
        try tree.write(isBinary ? "/bin/version" : "/bin/kubeadm", "#!/bin/sh\necho v\(version)\n", mode: 0o755)
        if isBinary {
            // bash is a binary, and runs the program that its first argument names.
            try FileManager.default.createSymbolicLink(
                atPath: tree.root + "/bin/kubeadm",
                withDestinationPath: "/bin/bash"
            )
        }
        let folder = tree.root + "/upgrade"
        let answer = try await tree.run(RemoteCommand(Script.fetchUpgrade, [folder, "1.36.3", "", "", "1.35.6"]))
        #expect(answer.text == "[packages]\n[images]\n")
        #expect(try FileManager.default.contentsOfDirectory(atPath: folder) == (isBinary ? [version] : []))
    }
}
