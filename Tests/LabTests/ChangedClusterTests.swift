import Foundation
import Testing

extension LabSuite {
    @Suite("restoring a cluster that has changed since its backup")
    struct ChangedClusterTests {
        private let lab = Lab.here

        /// Restores, and expects that a watch from the last revision before it ends with 410.
        private func restore(
            _ backup: String,
            by controller: Controller,
            _ drill: EtcdDrill,
            isEtcdLost: Bool = false
        ) async throws {
            // More writes than the restore itself will make, so that a revision which goes back cannot catch up.
            try await lab.shell(
                "master1",
                """
                for i in $(seq 300); do echo "{\\"apiVersion\\":\\"v1\\",\\"kind\\":\\"ConfigMap\\",\\"metadata\\":{\\"name\\":\\"later-$i\\"}}"; done |
                    kubectl --kubeconfig /etc/kubernetes/admin.conf create -f - >/dev/null
                """
            )
            let seen = try await drill.revision
            for host in drill.members where isEtcdLost {
                let data = EtcdDrill.destroy.replacing("@DATA@", with: drill.topology.data)
                try await lab.shell(host, data + "\nrm /var/lib/rollbook-host/restored-revision")
            }
            try await controller.run(["etcd-restore", "backup=\(backup)", "confirm=lab"])
            let now = try await drill.revision
            print("restored \(backup): revision \(seen) before, \(now) after")
            #expect(now > seen)
            let watch = try await lab.kubectl(
                "get --raw /api/v1/configmaps?watch=1&timeoutSeconds=5&resourceVersion=\(seen)"
            )
            #expect(watch.contains(#""code":410"#), "\(watch)")
            #expect(try await lab.kubectl("get configmap later-1 --ignore-not-found") == "")
        }

        @Test(
            "three restores in a row, the last by a new controller with nothing else left: old watches get 410 after each"
        )
        func inARow() async throws {
            let drill = try await EtcdDrill()
            let older = try await drill.controller.backup().id
            try await lab.kubectl("create configmap only-in-the-newer")
            let newer = try await drill.controller.backup().id
            try await restore(newer, by: drill.controller, drill)
            try await lab.kubectl("get configmap only-in-the-newer")
            try await restore(older, by: drill.controller, drill)
            #expect(try await lab.kubectl("get configmap only-in-the-newer --ignore-not-found") == "")

            let empty = try Controller()
            let copied = try await empty.bash(
                "umask 077; mkdir -p \(empty.sets); cp -a \(drill.controller.sets)/\(older) \(empty.sets)/"
            )
            try #require(copied.code == 0, "\(copied)")
            try await restore(older, by: empty, drill, isEtcdLost: true)
            try await drill.tidy()
        }

        /// Gives every API server this encryption configuration, and lets them write all Secrets again.
        private func encrypt(with providers: String) async throws {
            for master in UpgradeDrill.masters {
                try await lab.shell(
                    master,
                    """
                    file=/etc/kubernetes/enc/encryption.yaml; [ -e /root/encryption.yaml ] || cp -p $file /root/
                    \(providers) </root/encryption.yaml >$file
                    pkill -KILL -x kube-apiserver; sleep 1
                    timeout 300 sh -c 'until curl -skf https://127.0.0.1:6443/readyz; do sleep 1; done'
                    """
                )
            }
            try await UpgradeDrill.waitForMasters(outOfService: [])
            try await lab.shell(
                "master1",
                "export KUBECONFIG=/etc/kubernetes/admin.conf; kubectl get secrets -A -o json | kubectl replace -f -"
            )
        }

        @Test("a backup from before encryption is restored where identity was removed, and its Secrets can be read")
        func beforeEncryption() async throws {
            let drill = try await EtcdDrill()
            try await lab.kubectl("create secret generic early --from-literal a=plain-4711")
            try await encrypt(with: #"sed '/identity/d; /providers:/a\      - identity: {}'"#)
            try #require(try await drill.etcdctl("get", "/registry/secrets/default/early").contains("plain-4711"))
            let backup = try await drill.controller.backup().id
            try await encrypt(with: "cat")
            try await encrypt(with: "sed /identity/d")

            try await drill.controller.run(["restore-rehearsal"], saying: "can be restored")
            let restore = ["etcd-restore", "backup=\(backup)", "confirm=lab"]
            let plan = try await drill.controller.process(["plan"] + Controller.arguments(restore)).run()
            let advice = try #require(plan.output.firstMatch(of: /to encrypt those objects: ([^;]+);/), "\(plan)").1
            try await drill.controller.run(restore, killedIn: .eachKind, saying: "has identity again")
            #expect(
                try await lab.kubectl("get secret early -o jsonpath={.data.a}")
                    == Data("plain-4711".utf8).base64EncodedString()
            )
            try await lab.kubectl("create secret generic late --from-literal a=b")
            #expect(try await drill.etcdctl("get", "/registry/secrets/default/late").contains("k8s:enc:aescbc"))

            try #require(try await drill.etcdctl("get", "/registry/secrets/default/early").contains("plain-4711"))
            try await lab.shell("master1", "export KUBECONFIG=/etc/kubernetes/admin.conf; \(advice)")
            #expect(try await drill.etcdctl("get", "/registry/secrets/default/early").contains("k8s:enc:aescbc"))
            try await drill.tidy()
        }

        @Test("a backup is taken before other tests change the cluster")
        func backedUp() async throws { #expect(try await Controller.lasting("earlier").backup().good) }

        @Test("after a restore from before a CA rotation, the cluster publishes the CAs that its hosts have now")
        func beforeRotation() async throws {
            let drill = try await EtcdDrill(.lasting("earlier"))
            let backup = try #require(try await drill.controller.backups().backups.first).id
            try await drill.controller.run(
                ["etcd-restore", "backup=\(backup)", "confirm=lab"],
                killedIn: .eachKind,
                saying: "the CAs have changed since"
            )

            let present = try await lab.shell("master1", "cat /etc/kubernetes/pki/ca.crt")
            let info = try await lab.kubectl("-n kube-public get configmap cluster-info -o jsonpath={.data.kubeconfig}")
            #expect(info.contains(Data(present.utf8).base64EncodedString()))
            let clients = try await lab.kubectl(
                "-n kube-system get configmap extension-apiserver-authentication -o jsonpath={.data.client-ca-file}"
            )
            #expect(clients.ranges(of: "BEGIN CERTIFICATE").count == 1 && present.hasPrefix(clients))
            try await drill.controller.waitUntilWell()
        }

        /// The change is one that needs no rotation, which takes half an hour.
        @Test("after a restore from before a change of a CA's file, kube-proxy and CoreDNS have new pods")
        func addOns() async throws {
            let drill = try await EtcdDrill()
            func pods() async throws -> Set<Substring> {
                let proxies = try await lab.kubectl("-n kube-system get pods -l k8s-app=kube-proxy -o name")
                let servers = try await lab.kubectl("-n kube-system get pods -l k8s-app=kube-dns -o name")
                return Set((proxies + "\n" + servers).split(separator: "\n"))
            }
            let backup = try await drill.controller.backup().id
            let before = try await pods()
            for master in ["master1", "master2", "master3"] {
                try await lab.shell(master, "echo >>/etc/kubernetes/pki/front-proxy-ca.crt")
            }
            try await drill.controller.run(
                ["etcd-restore", "backup=\(backup)", "confirm=lab"],
                saying: "the CAs have changed since"
            )
            let new = try await pods().subtracting(before)
            #expect(new.count { $0.contains("kube-proxy") } == 5 && new.contains { $0.contains("coredns") }, "\(new)")
            try await drill.controller.waitUntilWell()
            try await drill.tidy()
        }

        @Test("after a restore from before an upgrade, kubeadm-config has the hosts' version")
        func beforeUpgrade() async throws {
            let controller = try Controller.lasting("earlier")
            let backup = try #require(try await controller.backups().backups.first).id
            try await controller.run(
                ["etcd-restore", "backup=\(backup)", "confirm=lab"],
                saying: "the hosts stay at \(UpgradeDrill.new)"
            )

            let settings = try await lab.kubectl("-n kube-system get configmap kubeadm-config -o jsonpath={.data}")
            #expect(settings.contains("kubernetesVersion: v\(UpgradeDrill.new)"))
            try await controller.waitUntilWell()
            try await UpgradeDrill.expectNodes(at: UpgradeDrill.new)
        }

        @Test("the summary of a restore names a Node that has left since")
        func nodeLeft() async throws {
            let drill = try await EtcdDrill()
            try await lab.shell(
                "master1",
                """
                echo '{"apiVersion":"v1","kind":"Node","metadata":{"name":"retired"}}' | kubectl --kubeconfig /etc/kubernetes/admin.conf create -f -
                """
            )
            let backup = try await drill.controller.backup().id
            try await lab.kubectl("delete node retired")
            try await drill.controller.run(
                ["etcd-restore", "backup=\(backup)", "confirm=lab"],
                saying: "the inventory lacks (retired)"
            )
            try await lab.kubectl("delete node retired")
            try await drill.tidy()
        }
    }
}
