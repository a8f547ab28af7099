import ClusterModel
import Foundation
import RemoteShell
import RunEngine
import TestSupport
import Testing

@testable import ClusterSteps

/// A master as a folder, with certificates and kubeconfigs that a real kubeadm has made.
struct KubeadmTree {
    /// Folders with a kubeadm in each, which `make kubeadm-test` names.
    static let releases = (ProcessInfo.processInfo.environment["ROLLBOOK_KUBEADM"] ?? "").split(separator: ":")
        .map(String.init)

    /// What the cluster was made with: not kubeadm's defaults.
    static let configuration = """
        encryptionAlgorithm: ECDSA-P256
        certificateValidityPeriod: 43800h0m0s
        caCertificateValidityPeriod: 175200h0m0s

        """

    let tree: HostTree
    let cluster: Cluster
    let version: KubernetesVersion

    var paths: ClusterPaths { cluster.paths }
    var now: UTCMoment { UTCMoment(seconds: Int64(Date.now.timeIntervalSince1970) + 1) }
    /// The lifetimes of leaves and of authorities; an older kubeadm has only its defaults.
    var days: (leaf: Int64, authority: Int64) { version.minor >= 31 ? (1825, 7300) : (365, 3650) }

    init(_ release: String, services: String = "10.100.0.0/16") async throws {
        tree = try HostTree(try #require(HostName("master1")))
        var paths = ClusterPaths()
        paths.kubernetes = tree.root + "/kubernetes"
        paths.pki = tree.root + "/kubernetes/pki"
        let sample = Cluster.sample(masters: 1, workers: 0, loadBalancers: 0)
        cluster = Cluster(id: sample.id, vip: "192.0.2.100", paths: paths, hosts: sample.hosts)
        try FileManager.default.createSymbolicLink(
            atPath: tree.root + "/bin/kubeadm",
            withDestinationPath: release + "/kubeadm"
        )
        try tree.program("systemctl", "echo \"$*\" >>@/systemctl")
        let said = try await tree.run(RemoteCommand("kubeadm version -o short")).text
        version = try #require(KubernetesVersion(said.lines.first ?? ""))
        try writeManifests(services: services)
        try await makeCertificates(services: services)
    }

    private func writeManifests(services: String) throws {
        try tree.write("/kubernetes/manifests/etcd.yaml", "    - --advertise-client-urls=https://198.51.100.11:2379\n")
        try tree.write(
            "/kubernetes/manifests/kube-controller-manager.yaml",
            "    - \"--cluster-signing-cert-file\"\n    - @/kubernetes/pki/ca.crt\n    - --v=2\n"
        )
        try tree.write(
            "/kubernetes/manifests/kube-apiserver.yaml",
            """
                - --advertise-address=192.0.2.1
                - '--advertise-address=192.0.2.11' # the last one counts\r
                - --service-cluster-ip-range
                - \(services)\r

            """
        )
        try tree.write("/var/lib/kubelet/config.yaml", "clusterDomain: corp.example\n")
        try tree.write(
            "/var/lib/kubelet/kubeadm-flags.env",
            "KUBELET_KUBEADM_ARGS=\"--hostname-override=Node-A --v=2\"\n"
        )
    }

    private func makeCertificates(services: String) async throws {
        let apiVersion = version.kubeadmFormat
        try tree.write(
            "/init.yaml",
            """
            \(apiVersion)
            kind: InitConfiguration
            localAPIEndpoint: { advertiseAddress: 192.0.2.11 }
            nodeRegistration: { name: node-a, criSocket: "unix:///run/none.sock" }
            ---
            \(apiVersion)
            kind: ClusterConfiguration
            kubernetesVersion: \(version.tag)
            certificatesDir: \(paths.pki)
            controlPlaneEndpoint: api.example:8443
            apiServer: { certSANs: [extra.example] }
            networking: { serviceSubnet: "\(services)", dnsDomain: corp.example }
            \(version.minor >= 31 ? Self.configuration : "featureGates: { PublicKeysECDSA: true }")

            """
        )
        try await shell(
            """
            set -e; cd "$2"
            kubeadm init phase certs all --config ../init.yaml
            kubeadm init phase kubeconfig all --config ../init.yaml --kubeconfig-dir "$2"
            """
        )
    }

    @discardableResult
    func shell(_ script: StaticString, _ arguments: [String] = []) async throws -> String {
        let answer = try await tree.run(paths.command(script, arguments))
        try #require(answer.exitCode == 0, "\(String(decoding: answer.errorOutput, as: UTF8.self))")
        return answer.text
    }

    func read<F: Fact>(_ fact: F) async throws -> F.Value { try fact.parse(try await tree.run(fact.command)) }
    func state() async throws -> PKIState.Value { try await read(PKIState(paths)) }
    func problems() async throws -> [String] { try await state().certificates.compactMap { $0.problem(at: now) } }
    func text(_ path: String) throws -> String { try String(contentsOfFile: paths.kubernetes + path, encoding: .utf8) }

    func issuer() async throws -> KubeadmIssuer {
        try KubeadmIssuer(on: cluster.hosts[0], in: cluster, await read(IssuingMaster(paths)))
    }

    /// What `openssl x509` shows of a leaf with these options.
    func shown(_ leaf: String, _ options: String...) async throws -> String {
        try await shell(
            """
            cd "$2"; leaf=$3; shift 3
            case $leaf in
            *.conf) sed -n 's/.*client-certificate-data: //p' "$leaf" | base64 -d ;;
            *) cat "pki/$(echo "$leaf" | sed 's,^etcd-,etcd/,').crt" ;;
            esac | openssl x509 -noout "$@"
            """,
            [leaf] + options
        )
    }

    func names(of leaf: String) async throws -> Set<String> {
        let listed = try await shown(leaf, "-ext", "subjectAltName").lines.dropFirst().joined()
        return Set(listed.split(separator: ",").map { $0.trimmingCharacters(in: .whitespaces) })
    }

    /// As `certificates.recover` does it.
    func recover(adding missing: [String] = []) async throws {
        let repairs = LeafRepairs(try await state(), missing: missing, at: now)
        let configuration = try await issuer().configuration(apiNames: repairs.apiNames)
        try await shell(
            Script.recoverCertificates,
            ["run", configuration] + repairs.own.flatMap { [$0.name, $0.way.rawValue] }
        )
    }

    /// As `ca.rotate` does it, twice: every phase can be repeated.
    func rotate(_ phase: RotationPhase) async throws {
        var issuer = try await issuer()
        if phase <= .issue { try issuer.follow(Self.configuration) }
        for _ in 1...2 { try await shell(Script.rotateAuthorities, [issuer.configuration(), phase.rawValue]) }
        _ = try await tree.run(RemoteCommand(Script.rotationNote, [paths.pki, phase.rawValue]))
    }
}
