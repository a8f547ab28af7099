import Foundation
import TestSupport
import Testing

extension LabSuite {
    @Suite("new clusters, their ingress and their kubeconfigs")
    struct CreationTests {
        private let lab = Lab.here

        /// Each is refused before there are traces of a cluster, so that the right command can follow.
        private func expectRefusals(_ new: NewCluster) async throws {
            let controller = new.controller
            let inventory = text(of: controller.inventory)
            try await lab.shell("worker2", "ip address add \(new.net).100/24 dev host0")
            try await controller.run(NewCluster.creation(), code: 4, saying: "answers already")
            try await lab.shell("worker2", "ip address delete \(new.net).100/24 dev host0")
            try await lab.shell("master1", "ip neighbour flush all")

            try new.editInventory {
                $0.replacing(/(?s)workers:.*?(?=# All hosts)/, with: "").replacing(/(?s)ingress:.*/, with: "")
            }
            try await controller.run(NewCluster.creation(), code: 4, saying: "nothing would carry the VIP")
            try new.editInventory { _ in inventory }

            try await lab.shell("worker1", "echo '\(new.net).99 api.example' >>/etc/hosts")
            try await controller.run(
                NewCluster.creation() + ["endpoint=api.example"],
                code: 4,
                saying: "resolves to \(new.net).99 on this host"
            )

            try controller.write("format: 1\napiServer: { flags: { oidc-isuer-url: x } }\n", to: "wrong.yaml")
            try await controller.run(NewCluster.creation(settings: "wrong.yaml"), code: 4, saying: "--oidc-isuer-url")
            try await controller.abandonLast()
            try controller.write("format: 1\netcd: { flags: { quota-bytes: 1 } }\n", to: "wrong.yaml")
            try await controller.run(
                NewCluster.creation(settings: "wrong.yaml"),
                code: 4,
                saying: "not defined: -quota-bytes"
            )
            try await controller.abandonLast()
            try await lab.shell("master2", "touch /var/lib/etcd/forgotten")
            try await controller.run(NewCluster.creation(), code: 4, saying: "[ERROR DirAvailable--var-lib-etcd]")
            try await controller.abandonLast()
            // The kills are to meet the preparation of hosts too.
            try await lab.run("reinstall", "master2", "worker1")
        }

        @Test("the stacked cluster of the founding documents is of use at once, and after a blackout")
        func stacked() async throws {
            let new = try NewCluster()
            try await new.makeHostsBare()
            let template = "/etc/cloud/templates/hosts.debian.tmpl"
            try await lab.shell("worker1", "mkdir -p /etc/cloud/templates; echo '127.0.0.1 localhost' >\(template)")
            let took = try await ContinuousClock().measure {
                let names = "names=k8s-api.company.local"
                let answer = try await new.controller.run(NewCluster.creation() + [names], saying: "and cluster DNS")
                for line in answer.errors.split(separator: "\n") where line.contains(/stage [0-9]+:|ok in/) {
                    print(line)
                }
            }
            Figure.note("cluster-create", took)
            try await new.expectOfUse()
            try await new.expectIngress()

            let stored = try await new.storedSecret()
            #expect(stored.hasPrefix("k8s:enc:secretbox:v1:rollbook-") && !stored.contains("planted"), "\(stored)")
            for master in ["master1", "master2", "master3"] {
                try await lab.shell(
                    master,
                    """
                    grep -q '"level":"Metadata"' /var/log/api/audit.log
                    openssl x509 -in /etc/kubernetes/pki/apiserver.crt -noout -checkhost k8s-api.company.local | grep 'does match'
                    grep -q oidc-client-id=kubernetes /etc/kubernetes/manifests/kube-apiserver.yaml
                    grep -q quota-backend-bytes=4294967296 /etc/kubernetes/manifests/etcd.yaml
                    """
                )
            }
            try await lab.shell("worker1", "grep -x '\(new.net).100 api.lab.internal' \(template)")
            try await new.controller.expectIdle("load-balancers-configure")
            try await new.expectToSurviveBlackout()
        }

        @Test(
            "wrong input is refused without traces; then bare hosts become a cluster, however often the run is killed"
        )
        func killed() async throws {
            let new = try NewCluster()
            try await new.makeHostsBare()
            try await expectRefusals(new)
            try await new.controller.run(NewCluster.creation(), killedIn: .eachStep, saying: "backup verified")
            try await new.expectOfUse()
            #expect(try await lab.kubectl("get secrets -A -o name") == "")
            let keys = try await lab.shell("master3", "sed -n 's/^ *secret: //p' /etc/kubernetes/enc/encryption.yaml")
            let search = "grep -r -e 'PRIVATE KEY' -e key-data -e \"$KEY\" \(new.controller.state)/runs"
            let key = keys.trimmingCharacters(in: .newlines)
            #expect(try await new.controller.bash(search, environment: ["KEY": key]).code == 1)
        }

        @Test("hosts with IPv6 need ranges of that family, and then make a cluster that is of use")
        func ipv6() async throws {
            let new = try NewCluster()
            try await new.makeHostsBare()
            try await lab.play("ipv6.sh", on: NewCluster.hosts)
            try new.editInventory { inventory in
                inventory.replacing(/, address: [0-9.]+\.([0-9]+)/) { "\($0.0), clusterAddress: 'fd77::\($0.1)'" }
                    .replacing(/\n    address: [0-9.]+\.([0-9]+)/) { "\($0.0)\n    clusterAddress: 'fd77::\($0.1)'" }
                    .replacing(/(?s)  vip: .*?(?=ssh:)/, with: "  vip: 'fd77::100'\n")
            }
            try await new.controller.run(NewCluster.creation(), code: 4, saying: "is not of the family of")
            try new.editInventory {
                $0.replacing("  vip:", with: "  networks: { pods: 'fd00:1::/56', services: 'fd00:2::/108' }\n  vip:")
            }
            try await new.controller.run(NewCluster.creation(), saying: "a Service and cluster DNS")
            try await new.expectOfUse()
            try await lab.apply("ingress.yaml")
            let request = "curl -gsf -m 3 --retry 30 --retry-delay 2 --retry-all-errors 'http://[fd77::100]/healthz'"
            #expect(try await lab.shell("master1", request) == "ok\n")
        }

        @Test("no request through the ingress fails while workers are patched, removed and joined")
        func ingress() async throws {
            let new = try NewCluster()
            let controller = new.controller
            try await lab.apply("network.yaml")
            try await controller.run(["load-balancers-configure"])
            try await new.expectIngress()
            try await lab.play("security-updates.sh", on: ["worker1", "worker2"], "reboot")
            func servers() async throws -> [String] {
                let lines = try await lab.shell("lb2", "grep -h ':30080$' -r /etc/haproxy")
                return lines.split(separator: "\n").map { String($0.split(separator: " ")[1]) }
            }
            try await expectServed(new, during: "a patch round") {
                try await controller.run(["host-maintenance", "--on=workers"], killedIn: .eachKind)
            }
            for worker in ["worker1", "worker2"] { try await lab.shell(worker, "test ! -e /run/reboot-required") }
            try await expectServed(new, during: "a removal") {
                try await controller.run(["node-remove", "host=worker2"])
            }
            #expect(try await servers() == ["worker1"])
            try await lab.run("reinstall", "worker2")
            try await expectServed(new, during: "a join") {
                try await controller.run(["node-join", NewCluster.lenient])
            }
            #expect(try await servers() == ["worker1", "worker2"])
        }

        /// Ten requests a second, each over a new connection, and none tried again.
        private func expectServed(
            _ new: NewCluster,
            during title: String,
            _ body: @Sendable @escaping () async throws -> Void
        ) async throws {
            let requests = "curl -s --noproxy '*' -m 10 --rate 10/s -H 'Connection: close' -o /dev/null"
            let client = Process(
                program: "/bin/sh",
                arguments: [
                    "-c",
                    "exec stdbuf -oL \(requests) -w 'status %{http_code} %{errormsg}\\n' 'http://\(new.net).100/healthz?[1-99999]'",
                ],
                environment: ["PATH": "/usr/bin:/bin"],
                deadline: .seconds(1800)
            )
            let lines = try await client.run { running in
                try await running.line(with: "status 200")
                try await body()
                try running.kill()
            }.lines
            let failed = lines.filter { !$0.hasPrefix("status 200") }
            print("clients, of the ingress during \(title): \(failed.count) of \(lines.count) requests failed")
            #expect(failed == [] && lines.count > 50, "\(title)")
        }

        @Test("a kubeconfig works from the controller, has the rights of its group, and ends when it says")
        func kubeconfig() async throws {
            let controller = try Controller()
            let kubectl = "\(Lab.releases)/v\(Lab.version)/kubectl --kubeconfig"
            let answer = try await controller.rollbook("kubeconfig", "--lifetime", "1h", "--output", "own.conf")
            #expect(answer.code == 0 && answer.output.contains("kubeadm:cluster-admins"), "\(answer)")
            let certificate = "sed -n 's/^ *client-certificate-data: //p' own.conf | base64 -d | openssl x509 -noout"
            let checks = [
                "test $(stat -c %a own.conf) = 600", "\(kubectl) own.conf get nodes",
                "\(kubectl) own.conf auth whoami | grep rollbook:", "\(certificate) -checkend 3300",
                "! \(certificate) -checkend 3700", "! $ROLLBOOK kubeconfig --output own.conf",
                "$ROLLBOOK kubeconfig --user guest --group visitors >guest.conf",
                "\(kubectl) guest.conf get nodes 2>&1 | grep 'User \"guest\" cannot list'",
            ]
            for check in checks {
                let answer = try await controller.bash(check)
                #expect(answer.code == 0, "\(check): \(answer)")
            }

            // Kubespray points admin.conf at the loopback address.
            let admin = "/etc/kubernetes/admin.conf"
            try await lab.shell("master1", "sed -i.old 's|server: .*|server: https://127.0.0.1:6443|' \(admin)")
            let remote = try await controller.bash("$ROLLBOOK kubeconfig >far.conf && \(kubectl) far.conf get nodes")
            try await lab.shell("master1", "mv \(admin).old \(admin)")
            #expect(remote.code == 0, "\(remote)")
        }
    }
}
