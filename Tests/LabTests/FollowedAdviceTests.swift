import Foundation
import Testing

extension LabSuite {
    /// Each test lets a run fail, and then does only what it has printed.
    @Suite("the advice of a run that has failed")
    struct FollowedAdviceTests {
        private let lab = Lab.here

        @Test(
            "a held run is resumed by its last line, and one that has ended advises a new run",
            arguments: ["hold", "continue"]
        )
        func ownRunbook(onFailure: String) async throws {
            let controller = try Controller()
            let (mark, cause) = ("/run/done-\(onFailure)", "/run/ready-\(onFailure)")
            try controller.write(
                """
                format: 1
                runbook: own
                summary: s
                stages:
                  - name: Change
                    on: workers
                    onFailure: \(onFailure)
                    steps:
                      - { uses: shell.run, with: { probe: test -e \(mark), script: cp \(cause) \(mark) } }
                      - { uses: wait.until, with: { run: test -e \(mark), for: the file, timeout: 2s } }
                """,
                to: "own.yaml"
            )
            let isHeld = onFailure == "hold"
            let failed = try await controller.run(
                ["own.yaml"],
                code: isHeld ? 5 : 13,
                saying: isHeld ? "--retry" : "start a new run"
            )
            print(failed)
            for worker in ["worker1", "worker2"] { try await lab.shell(worker, "touch \(cause)") }
            if isHeld {
                let shown = try await controller.rollbook("show")
                #expect(shown.lines.last?.ranges(of: "--retry").count == 2, "\(shown)")
                try await controller.followLastLine(of: failed)
            } else {
                #expect(!"\(failed)".contains("resume"))
                try await controller.run(["own.yaml"])
            }
            for worker in ["worker1", "worker2"] { try await lab.shell(worker, "rm \(mark) \(cause)") }
        }

        /// Backs up a CoreDNS that cannot start, and changes a CA, so that the restore waits for new pods of it.
        private func backupWithBrokenDNS(_ controller: Controller) async throws -> (backup: String, image: String) {
            let image = try await lab.kubectl("-n kube-system get deployment coredns -o jsonpath={..image}")
            try await lab.kubectl("-n kube-system set image deployment/coredns coredns=\(image)-missing")
            _ = try await controller.rollbook("run", "nightly-backup", "--without", "master3", "--yes")
            for master in UpgradeDrill.masters {
                try await lab.shell(master, "echo >>/etc/kubernetes/pki/front-proxy-ca.crt")
            }
            return (try #require(try await controller.backups().backups.first).id, image)
        }

        @Test("with the printed flag, a restore goes on without its last step, and says what is left to do")
        func ignoredCatchUp() async throws {
            let controller = try await EtcdDrill().controller
            let (backup, image) = try await backupWithBrokenDNS(controller)
            let held = try await controller.run(["etcd-restore", "backup=\(backup)", "confirm=lab"], code: 14)
            let flag = try #require(held.errors.firstMatch(of: /add --ignore ([a-z-]+)/), "\(held)").1
            let resumed = try await controller.resume("--ignore", String(flag), "--yes")
            print(resumed)
            #expect(resumed.output.contains("you must still restart kube-proxy, CoreDNS"))
            #expect(try await ["done", "partial"].contains(controller.runs().first?.status ?? ""))
            try await lab.kubectl("-n kube-system set image deployment/coredns coredns=\(image)")
        }

        /// The backup has no Node of master3 and worker2, and master3 then gets the certificate of a newer kubeadm.
        @Test("a restore whose last step fails is resumed, and a newer master can then be upgraded, and serves logs")
        func restore() async throws {
            let controller = try await EtcdDrill().controller
            try await lab.kubectl("delete node master3 worker2")
            let (backup, image) = try await backupWithBrokenDNS(controller)
            try await lab.shell(
                "master3",
                """
                cd /etc/kubernetes/pki; name=apiserver-kubelet-client
                openssl req -new -key $name.key -subj /CN=kube-$name -addext extendedKeyUsage=clientAuth |
                    openssl x509 -req -CA ca.crt -CAkey ca.key -days 300 -copy_extensions copy -out $name.crt
                ! kubectl --kubeconfig ../admin.conf auth can-i get nodes --subresource=proxy --as kube-$name
                """
            )

            let held = try await controller.run(
                ["etcd-restore", "backup=\(backup)", "confirm=lab"],
                code: 14,
                saying: "cluster DNS does not work"
            )
            print(held.errors.suffix(1500))
            try await lab.kubectl("-n kube-system set image deployment/coredns coredns=\(image)")
            try await controller.followLastLine(of: held)

            for host in ["master3", "worker2"] {
                try await lab.shell(host, "kubeadm upgrade node --dry-run --ignore-preflight-errors=all")
            }
            let sockets = try await lab.kubectl("get nodes master3 worker2 -o jsonpath={..annotations}")
            #expect(sockets.ranges(of: #"cri-socket":"unix:///"#).count == 2, "\(sockets)")
            try await lab.shell(
                "master3",
                "kubectl --kubeconfig /etc/kubernetes/admin.conf --server https://10.77.0.13:6443 -n kube-system logs --tail 1 etcd-master1"
            )
        }

        @Test(
            "security updates and a new containerd are installed although the key of Kubernetes' repository has expired"
        )
        func expiredKey() async throws {
            let controller = try Controller()
            try await lab.play("security-updates.sh", on: ["worker1"], "reboot")
            let made = try await controller.bash(
                "sh -e \(lab.scene("expired-key.sh")) \(Lab.minor(1).dropFirst(2)) expired \(lab.state)/hosts/worker1/root"
            )
            try #require(made.code == 0, "\(made)")
            // The lab has containerd in the same repository as Kubernetes.
            let list = "/etc/apt/sources.list.d/other.list"
            try await lab.shell("worker1", "cp /root/kubernetes.list \(list); apt-get update 2>&1 | grep EXPKEYSIG")
            try await lab.shell(
                "worker1",
                """
                mkdir /srv/kubernetes; ln -s /srv/mirror/core:/stable:/v\(Lab.minor(1))/deb /srv/kubernetes/v\(Lab.minor(1))
                echo 'deb [signed-by=/etc/apt/keyrings/mirror.gpg] file:///srv/kubernetes/v\(Lab.minor(1))/ /' >>\(list)
                """
            )
            try await controller.run(["host-maintenance", "--on=worker1"])
            #expect(try await lab.shell("worker1", "dpkg-query -W lab-kernel") == "lab-kernel\t2\n")
            let next = String(try #require(try await lab.run("containerd").split(separator: "\n").first))
            try await controller.run(["runtime-upgrade", "--version", next, "--on=worker1"])
            #expect(try await lab.shell("worker1", "containerd --version").contains(next))

            try await lab.shell(
                "worker1",
                """
                ln -s /srv/mirror/core:/stable:/v\(Lab.minor(1))/deb /srv/vendor
                echo 'deb [signed-by=/etc/apt/keyrings/mirror.gpg] file:///srv/vendor /' >/etc/apt/sources.list.d/vendor.list
                """
            )
            let refused = try await controller.rollbook("plan", "host-maintenance", "--on=worker1")
            print(refused)
            #expect(
                refused.code != 0 && "\(refused)".contains(/vendor.*EXPKEYSIG.*disable the repository/),
                "\(refused)"
            )
            try await lab.shell("worker1", "rm /etc/apt/sources.list.d/vendor.list")
            #expect(try await controller.rollbook("plan", "host-maintenance", "--on=worker1").code == 0)
        }

        /// bindfs gives the modes that the options of a CIFS mount give.
        @Test("a state folder on a share that ignores chmod works with the printed options")
        func share() async throws {
            let controller = try Controller()
            func backup(folders: Substring, files: Substring) async throws -> Answer {
                try await controller.bash(
                    """
                    mkdir -p server share
                    bindfs --chmod-ignore --perms=\(files),u+D server share || exit
                    [ "0$(stat -c %a share)" = \(folders) ] || { umount share; exit 99; }
                    "$ROLLBOOK" run nightly-backup --yes --state-dir "$PWD/share/state"; code=$?
                    umount share; exit $code
                    """
                )
            }
            let refused = try await backup(folders: "0755", files: "0755")
            let modes = try #require(refused.errors.firstMatch(of: /dir_mode=(\d+),file_mode=(\d+)/), "\(refused)")
            let followed = try await backup(folders: modes.1, files: modes.2)
            #expect(followed.code == 0, "\(followed)")
        }

        @Test(
            "a rebuild goes on once its hosts know the mirror, and a worker that joined after the backup can then be upgraded"
        )
        func rebuild() async throws {
            let controller = try await EtcdDrill().controller
            try await lab.apply("network.yaml")
            try await lab.kubectl("delete node worker2")
            try await controller.backup()
            try await lab.run("reinstall", "master1", "master2", "master3")
            let rebuild = ["control-plane-rebuild", "--backup", "latest", "--confirm", "lab"]
            let held = try await controller.run(rebuild, code: 5, saying: "add that to the host's repositories")
            let entry = try await lab.shell("worker1", "cat /etc/apt/sources.list.d/kubernetes.list")
            for master in UpgradeDrill.masters {
                try await lab.shell(master, "echo '\(entry)' >/etc/apt/sources.list.d/kubernetes.list")
            }
            try await controller.followLastLine(of: held)
            #expect(
                try await lab.kubectl("get node worker2 -o jsonpath={..annotations}").contains(
                    #"cri-socket":"unix:///"#
                )
            )
            try await lab.shell("worker2", "kubeadm upgrade node --dry-run --ignore-preflight-errors=all")
        }
    }
}
