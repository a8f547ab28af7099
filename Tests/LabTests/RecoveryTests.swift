import TestSupport
import Testing

extension LabSuite {
    @Suite("recovering and replacing certificates")
    struct RecoveryTests {
        private let lab = Lab.here

        @Test(
            "everything expired, the API dead: all nodes are Ready again",
            arguments: ["", "and the CA"]
        )
        func expired(authority: String) async throws {
            try await lab.heal()
            let controller = try Controller()
            try await controller.expectIdle("certificates-recover")
            try await lab.play(
                "expire.sh",
                on: UpgradeDrill.nodes,
                lab.shell("master1", "cat /etc/kubernetes/pki/ca.key"),
                authority
            )
            await #expect(throws: (any Error).self) { try await lab.kubectl("get --raw /readyz") }
            let took = try await ContinuousClock().measure { try await controller.run(["certificates-recover"]) }
            Figure.note("certificates-recover", took)
            #expect(try await lab.kubectl("get nodes").ranges(of: " Ready").count == 5)
            try await controller.expectIdle("certificates-recover")
        }

        @Test("kubeadm's CAs expired, their leaves did not: these are accepted again")
        func authorities() async throws {
            try await lab.heal()
            let controller = try Controller()
            let leaves = "cd /etc/kubernetes/pki; cat apiserver*.crt front-proxy-client.crt etcd/server.crt"
            let before = try await lab.shell("master1", leaves + "; cp ../admin.conf /root/handed-out.conf")
            let key = try await lab.shell("master1", "cat /etc/kubernetes/pki/ca.key")
            try await lab.play("expire-authorities.sh", on: UpgradeDrill.nodes, key)
            await #expect(throws: (any Error).self) { try await lab.kubectl("get --raw /readyz") }
            try await controller.run(["certificates-recover"], killedIn: .eachKind, saying: "ca.crt is new")
            #expect(try await lab.shell("master1", leaves) == before)
            let nodes = try await lab.kubectl("--kubeconfig /root/handed-out.conf get nodes")
            #expect(nodes.ranges(of: " Ready").count == 5)
            try await controller.expectIdle("certificates-recover")
        }

        @Test(
            "empty files, a wrong key, a lost authority and a missing name"
        )
        func damaged() async throws {
            try await lab.heal()
            let controller = try Controller()
            try await controller.backup()
            for master in UpgradeDrill.masters {
                try await lab.shell(master, ": >/etc/kubernetes/pki/front-proxy-ca.key")
            }
            try await controller.run(["certificates-recover"], killedIn: .eachKind)
            try await lab.shell("master2", ": >/etc/kubernetes/pki/apiserver.crt")
            try await lab.shell("master3", "cd /etc/kubernetes/pki/etcd; cp server.key peer.key")
            try await lab.shell("master3", ": >/etc/kubernetes/scheduler.conf")
            try await lab.shell("worker1", ": >/etc/kubernetes/kubelet.conf; systemctl restart kubelet")
            try await lab.withKubeconfigReader(on: "master2") {
                try await lab.shell("master2", ": >/etc/kubernetes/admin.conf")
                try await Controller().run(["certificates-recover", "names=new.example"], killedIn: .eachKind)
            }
            try await lab.kubectl("--tls-server-name new.example get nodes")
            try await controller.expectIdle("certificates-recover", "names=new.example")
        }

        @Test(
            "with an external CA, wrong certificates are refused, and right ones installed, also after the old ones expired"
        )
        func external() async throws {
            try await lab.heal()
            let controller = try Controller()
            let install = ["certificates-install", "folder=out", "--on=master3"]
            try await lab.shell("master3", "mv /etc/kubernetes/pki/ca.key /root/")
            try await controller.run(["certificates-renew", "within=370d"], code: 4, saying: "certificates-request")
            try await controller.run(["certificates-request", "folder=out", "--on=master3"])
            try await controller.signRequests(options: "")
            try await controller.run(install, code: 4, saying: "lacks the name")
            try await controller.signRequests()
            // kubeadm leaves the controller manager without a signing key on such clusters; this one's needs it.
            try await lab.shell("master3", "mv /root/ca.key /etc/kubernetes/pki/")
            try await Clients.undisturbed(by: "certificates-install") {
                try await controller.run(install, killedIn: .eachKind)
            }
            try await controller.expectIdle("certificates-install", "folder=out", "--on=master3")
            let signed = try await controller.bash("openssl x509 -noout -serial -in out/master3/ca/kubelet.crt").output
            let used = "openssl x509 -noout -serial -in /var/lib/kubelet/pki/kubelet-client-current.pem"
            #expect(signed.contains(try await lab.shell("master3", used)) && signed.hasPrefix("serial="))

            try await lab.play("expire.sh", on: ["master3"], lab.shell("master3", "cat /etc/kubernetes/pki/ca.key"), "")
            try await lab.play("external-authority.sh", on: ["master3"], "away")
            try await controller.run(["certificates-recover"], code: 4, saying: "certificates-request")
            try await controller.run(
                ["certificates-request", "folder=out"],
                saying: "use certificates-recover instead"
            )
            try await controller.signRequests()
            try await controller.run(["certificates-recover", "folder=out"])
            try await controller.expectIdle("certificates-recover")
            try await lab.play("external-authority.sh", on: ["master3"], "back")
        }

        @Test(
            "new authorities: clients and a pod notice nothing, and the old ones work until the end"
        )
        func rotated() async throws {
            try await lab.heal()
            let controller = try Controller()
            try await lab.apply("api-user.yaml")
            try await lab.shell("master1", "cp /etc/kubernetes/admin.conf /root/old.conf")
            try await lab.shell("master1", #"printf %s "$1" >/root/old-keys"#, privateKeys().joined(separator: "\n"))
            try await lab.withKubeconfigReader(on: "master2") {
                try await Clients.undisturbed(by: "ca-rotate") {
                    try await controller.run(["ca-rotate"], killedIn: .eachKind)
                }
            }
            try await lab.kubectl("--kubeconfig /root/old.conf get nodes")
            try await controller.backup()
            try await controller.run(["node-join"], code: 4, saying: "a CA rotation is under way")
            try await expectPodUndisturbed()
        }

        @Test("that rotation waits for old pods, and ends without any old key")
        func finished() async throws {
            let controller = try Controller()
            let keys = Set(try await lab.shell("master1", "cat /root/old-keys").split(separator: "\n"))
            try await controller.run(["ca-rotate-finish"], code: 4, saying: "demo/api-user-")
            try await lab.kubectl("--request-timeout 0 delete pods -A -l app")
            try await lab.kubectl("--request-timeout 0 -n kube-system delete pods -l k8s-app")
            try await Clients.undisturbed(by: "ca-rotate-finish") {
                try await controller.run(["ca-rotate-finish"], killedIn: .eachKind)
            }
            try await expectPodUndisturbed()
            await #expect(throws: (any Error).self) {
                try await lab.kubectl("--kubeconfig /root/old.conf --insecure-skip-tls-verify get nodes")
            }
            let kept = keys.intersection(try await privateKeys())
            #expect(keys.count > 30 && kept.isEmpty, "\(kept) of \(keys.count)")
            try await lab.kubectl("-n demo delete deployment api-user")
            try await controller.expectIdle("certificates-recover")
        }

        /// Digests of all nodes' private keys, but for the one that signs tokens.
        private func privateKeys() async throws -> Set<Substring> {
            var found: Set<Substring> = []
            for node in UpgradeDrill.nodes {
                let digests = try await lab.shell(
                    node,
                    """
                    cd /etc/kubernetes; find pki -name '*.key' ! -name sa.key -exec sha256sum {} +
                    grep -h client-key-data *.conf | while read -r key; do echo "$key" | sha256sum; done
                    openssl pkey </var/lib/kubelet/pki/kubelet-client-current.pem | sha256sum
                    """
                )
                found.formUnion(digests.split(separator: "\n"))
            }
            return found
        }

        private func expectPodUndisturbed() async throws {
            let lines = try await lab.kubectl("-n demo logs deployment/api-user").split(separator: "\n")
            print("the pod: \(lines.count { $0 != "ok" }) of \(lines.count) requests failed")
            #expect(Set(lines) == ["ok"])
        }
    }
}
