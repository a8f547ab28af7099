import ClusterModel
import RemoteShell
import TestSupport
import Testing

@testable import ClusterSteps

@Suite("A master without admin.conf, in a real shell")
struct KubernetesClientShellTests {
    @Test(
        "the API server's certificate for kubelets stands in only if it has a group",
        arguments: [("/O=kubeadm:cluster-admins/CN=client", false), ("/CN=kube-apiserver-kubelet-client", true)]
    )
    func standIn(subject: String, isMissing: Bool) async throws {
        let tree = try HostTree(try #require(HostName("master1")))
        defer { tree.remove() }
        try tree.write("/k/pki/ca.crt", "")
        try tree.program("kubectl", "exit 0")
        let issue = RemoteCommand(
            #"openssl req -x509 -newkey ed25519 -nodes -subj "$1" -keyout "$2.key" -out "$2.crt""#,
            [subject, tree.root + "/k/pki/apiserver-kubelet-client"]
        )
        try #require(try await tree.run(issue).exitCode == 0)
        let answer = try await tree.run(RemoteCommand(Script.kubernetesClient, [tree.root + "/k"]))
        #expect(answer.text.contains("/k/admin.conf") == isMissing)
    }
}
