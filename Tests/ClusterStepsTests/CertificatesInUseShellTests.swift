import ClusterModel
import RemoteShell
import RunEngine
import TestSupport
import Testing

@testable import ClusterSteps

@Suite("Which certificates count, with the real openssl")
struct CertificatesInUseShellTests {
    @Test("all of a chain and those that flags name count; a leftover and a further trusted CA block nothing")
    func inUse() async throws {
        let tree = try HostTree(try #require(HostName("master1")))
        defer { tree.remove() }
        try tree.program("systemctl", "echo 7")
        try tree.process(7, "etcd", ["etcd"], environment: ["ETCD_CERT_FILE=\(tree.root)/member.pem"])
        try tree.write("/k/manifests/kube-apiserver.yaml", "    - --etcd-certfile=@/k/pki/../../client.pem\n")
        try tree.program(
            "make-all",
            """
            new() { /usr/bin/openssl req -x509 -newkey ed25519 -nodes -keyout /dev/null -subj /CN=x -days "$1"; }
            mkdir @/k/pki; cd @/k/pki
            { new 300; new 5; } | tee apiserver.crt >ca.crt
            new 1 >apiserver-2023.crt; new 20 >@/client.pem; new 40 >@/member.pem
            """
        )
        try #require(try await tree.run(RemoteCommand("make-all")).exitCode == 0)
        var paths = ClusterPaths()
        paths.kubernetes = tree.root + "/k"
        paths.pki = tree.root + "/k/pki"
        let fact = HostCertificates(paths: paths, address: "")
        let value = try fact.parse(try await tree.run(fact.command))
        func name(_ one: HostCertificates.Certificate) -> String {
            "\(one.place) \(one.path.split(separator: "/").last ?? "")"
        }

        #expect(
            value.certificates.map(name) == ["file apiserver.crt", "file ca.crt", "file client.pem", "file member.pem"]
        )
        let others = try #require(value.others)
        #expect(
            others.filter(CheckCertificates.isDispensable).map(name) == ["leftover apiserver-2023.crt", "chain ca.crt"]
        )
        let master = try #require(Cluster.sample().hosts.first)
        let first = try #require(CertificateExpiry.first(of: [(master, value)], paths))
        #expect(first.daysLeft == 5 && first.next.contains("a new chain for \(paths.pki)/apiserver.crt"))
    }

    @Test(
        "an expired CA in a file blocks by the flag that names the file, whatever its name and order",
        arguments: [
            ("client-ca-file", "trusted.pem", "valid old", false),
            ("client-ca-file", "ca-bundle.crt", "old valid", false),
            ("kubelet-certificate-authority", "nodes.crt", "valid old", false),
            ("client-ca-file", "trusted.pem", "old old", true),
            ("tls-cert-file", "with-ca.crt", "valid old", true), ("client-ca-file", "ca.crt", "old valid", true),
            ("tls-sni-cert-key", "name.crt", "leaf valid", true), ("etcd-cafile", "trusted.pem", "valid signer", true),
            ("etcd-cafile", "trusted.pem", "namesake signer", true),
            ("client-ca-file", "trusted.pem", "ending valid", false),
        ]
    )
    func byUse(flag: String, file: String, parts: String, blocks: Bool) async throws {
        let tree = try HostTree(try #require(HostName("master1")))
        defer { tree.remove() }
        try tree.program("systemctl", "echo 0")
        try tree.program("date", "echo $(($(/bin/date +%s) + 10 * 86400))")
        try tree.write("/k/manifests/kube-apiserver.yaml", "    - --\(flag)=@/k/pki/\(file)\n")
        try tree.program(
            "make-all",
            """
            new() { /usr/bin/openssl req -x509 -newkey ed25519 -nodes -keyout /dev/null -subj /CN=x -days "$1"; }
            mkdir @/k/pki; cd @/; new 300 >valid; new 1 >old; new 15 >ending
            make() { /usr/bin/openssl req -x509 -newkey ed25519 -nodes "$@"; }
            make -keyout signer.key -subj /CN=signer -days 1 >signer
            make -keyout /dev/null -subj /CN=signer -days 300 >namesake
            leaf() { make -keyout /dev/null -subj /CN=leaf -CA signer -CAkey signer.key -addext basicConstraints=CA:FALSE -days "$1"; }
            leaf 1 >leaf; leaf 300 >k/pki/apiserver-etcd-client.crt
            cat \(parts) >k/pki/\(file)
            """
        )
        try #require(try await tree.run(RemoteCommand("make-all")).exitCode == 0)
        var paths = ClusterPaths()
        (paths.kubernetes, paths.pki) = (tree.root + "/k", tree.root + "/k/pki")
        let fact = HostCertificates(paths: paths, address: "")
        let value = try fact.parse(try await tree.run(fact.command))
        let expired = (value.certificates + (value.others ?? [])).filter {
            CheckCertificates.trouble(with: $0, at: value.now) != nil
        }
        try #require(!expired.isEmpty)
        #expect(expired.contains { !CheckCertificates.isDispensable($0) } == blocks)
    }
}
