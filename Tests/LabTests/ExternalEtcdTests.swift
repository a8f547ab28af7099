import Foundation
import TestSupport
import Testing

extension LabSuite {
    @Suite("an external etcd that Rollbook creates", .enabled(if: Lab.topology == .external))
    struct ExternalEtcdTests {
        private let lab = Lab.here
        private let masters = ["master1", "master2", "master3"]

        private func create(_ new: NewCluster, isKilled: Bool = false) async throws {
            try await new.makeHostsBare()
            let words = NewCluster.creation() + ["dnsDomain=corp.example"]
            if isKilled {
                try await new.controller.run(words, killedIn: .eachKind, saying: "backup verified")
            } else {
                try await new.controller.run(words, saying: "backup verified")
            }
        }

        /// The one that an earlier test has made, or else a new one.
        private func cluster() async throws -> NewCluster {
            let new = try NewCluster()
            if try await lab.shell("etcd1", "ls /etc/kubernetes/pki/etcd").contains("ca.key") { return new }
            try await create(new)
            return new
        }

        private func digests(of files: String, on hosts: [String]) async throws -> Set<String> {
            var all: Set<String> = []
            for host in hosts {
                let lines = try await lab.shell(host, "cd /etc/kubernetes/pki; sha256sum \(files)")
                all.formUnion(lines.split(separator: "\n").map(String.init))
            }
            return all
        }

        private func leafKeys() async throws -> Set<String> {
            try await digests(of: "etcd/server.key etcd/peer.key etcd/healthcheck-client.key", on: NewCluster.members)
                .union(digests(of: "apiserver-etcd-client.key", on: masters))
        }

        @Test("bare hosts become a cluster that is of use at once, and after a blackout")
        func created() async throws {
            let new = try NewCluster()
            try await new.controller.run(NewCluster.creation(), code: 4, saying: "master1 has an API server")
            // Empty masters are not enough while the hosts of etcd still have the old cluster's data.
            try await lab.run(["reinstall", "--bare"] + masters)
            try await new.controller.run(NewCluster.creation(), code: 4, saying: "files from an earlier etcd")
            try await create(new, isKilled: true)
            try await new.expectOfUse()
            #expect(try await new.storedSecret().hasPrefix("k8s:enc:secretbox:"))
            let servers = (41...43).map { "https://\(new.net).\($0):2379" }.joined(separator: ",")
            for master in masters {
                try await lab.shell(
                    master,
                    """
                    cd /etc/kubernetes; test ! -e manifests/etcd.yaml; test ! -e pki/etcd/ca.key
                    grep -F -e --etcd-servers=\(servers) manifests/kube-apiserver.yaml
                    grep -x 'clusterDomain: corp.example' /var/lib/kubelet/config.yaml
                    """
                )
            }
            // Neither port lets a client in that has no certificate.
            for port in [2379, 2380] {
                let request = "curl -sk --noproxy '*' -m 5 https://\(new.net).41:\(port)/version"
                // curl's codes for a connection that ends in the handshake, or while it sends or receives.
                let answer = try await new.controller.bash(request)
                #expect([16, 35, 55, 56].contains(answer.code) && answer.output.isEmpty, "\(answer)")
            }
            try await new.expectToSurviveBlackout()
        }

        @Test("its certificates are renewed, and clients notice nothing")
        func renewed() async throws {
            let controller = try await cluster().controller
            try await controller.expectIdle("certificates-renew")
            let before = try await leafKeys()
            let names = "names=etcd-server,etcd-peer,etcd-healthcheck-client,apiserver-etcd-client"
            try await Clients.undisturbed(by: "renewing an external etcd") {
                try await controller.run(["certificates-renew", "within=400d", names], killedIn: .eachKind)
            }
            #expect(try await leafKeys().isDisjoint(with: before))
            try await controller.waitUntilWell()
        }

        /// Kills the script that changes master2 while it tests the new API server, and then types the run's last line.
        private func retryUntested(_ words: [String], _ controller: Controller) async throws {
            let sed = "/usr/local/sbin/sed"
            let killing =
                #"case $* in *^kube-apiserver=*) kill $(ps -o ppid= -p $PPID) ;; esac; exec /usr/bin/sed "$@""#
            try await lab.shell("master2", "printf '%s\\n' '#!/bin/sh' '\(killing)' >\(sed); chmod +x \(sed)")
            let failed = try await controller.run(words, code: 5, saying: "stays out of the load balancers")
            try await lab.shell("master2", "rm \(sed)")
            let untested = try await lab.shell("master2", "pgrep -x kube-apiserver")
            try await controller.followLastLine(of: failed)
            #expect(try await lab.shell("master2", "pgrep -x kube-apiserver") != untested)
            try await controller.waitUntilWell()
        }

        @Test("a retry tests a new list of members, and a new client certificate, although both are in place")
        func retried() async throws {
            let new = try await cluster()
            let url = "https://\(new.net).42:2379"
            try await lab.shell(
                "master2",
                """
                manifest=/etc/kubernetes/manifests/kube-apiserver.yaml
                sed 's|\(url),||' $manifest >/etc/kubernetes/new; mv /etc/kubernetes/new $manifest
                timeout 90 sh -c 'while pgrep -ax kube-apiserver | grep -q \(url); do sleep 1; done'
                timeout 90 sh -c 'until curl -skf https://127.0.0.1:6443/readyz; do sleep 1; done'
                """
            )
            try await retryUntested(["etcd-endpoints"], new.controller)

            // Only a certificate that was due before the first attempt, and is not due after it, looks like nothing to do.
            let key = try await lab.shell("etcd1", "cat /etc/kubernetes/pki/etcd/ca.key")
            try await lab.shell(
                "master2",
                """
                cd /etc/kubernetes/pki; name=apiserver-etcd-client
                echo '\(key)' >/run/ca.key
                openssl req -new -key $name.key -subj /CN=kube-$name -addext extendedKeyUsage=clientAuth |
                    openssl x509 -req -CA etcd/ca.crt -CAkey /run/ca.key -days 10 -copy_extensions copy -out /run/due.crt
                cat /run/due.crt >$name.crt; rm /run/ca.key /run/due.crt
                """
            )
            try await retryUntested(["certificates-renew"], new.controller)
        }

        @Test("after its certificates have expired, one command brings the cluster back")
        func recovered() async throws {
            let controller = try await cluster().controller
            let key = try await lab.shell("etcd1", "cat /etc/kubernetes/pki/etcd/ca.key")
            try await lab.play("expire-external-etcd.sh", on: NewCluster.members + masters, key)
            _ = try await controller.health(until: "the expiry shows") {
                $0.causes.contains { $0.next.contains("rollbook run certificates-recover") }
            }
            try await controller.run(["certificates-recover"], killedIn: .eachKind)
            try await controller.waitUntilWell()
        }

        @Test("its authority is replaced, however often the run is killed, and the old one opens nothing")
        func rotated() async throws {
            let new = try await cluster()
            let hosts = NewCluster.members + masters
            let (authority, keys) = (try await digests(of: "etcd/ca.crt", on: hosts), try await leafKeys())
            try await lab.shell("etcd1", "cp /etc/kubernetes/pki/etcd/healthcheck-client.* /run/")
            let request = "curl -sk --cert /run/healthcheck-client.crt --key /run/healthcheck-client.key"
            let withOldKey = "for n in 41 42 43; do \(request) https://\(new.net).$n:2379/version || :; done"
            #expect(try await lab.shell("etcd1", withOldKey).ranges(of: "etcdserver").count == 3)
            try await Clients.undisturbed(by: "etcd-ca-rotate") {
                try await new.controller.run(["etcd-ca-rotate"], killedIn: .eachKind)
            }
            let now = try await digests(of: "etcd/ca.crt", on: hosts)
            #expect(now.count == 1 && now != authority)
            #expect(try await leafKeys().isDisjoint(with: keys))
            #expect(try await lab.shell("etcd1", withOldKey) == "")
            for member in NewCluster.members { try await lab.shell(member, "test ! -e /etc/kubernetes/pki/rotation") }
            try await new.controller.waitUntilWell()
        }

        @Test("an interrupted rotation says that it has started, and a new run continues it after it was abandoned")
        func abandonedRotation() async throws {
            let new = try await cluster()
            let hosts = NewCluster.members + masters
            let authority = try await digests(of: "etcd/ca.crt", on: hosts)
            let held = try await new.controller.run(
                ["etcd-ca-rotate"],
                interruptedAt: "certificates.etcd-client begins"
            )
            #expect(held.contains("so far a rotation of etcd's CA has started"), "\(held)")
            try await new.controller.abandonLast()
            try await new.controller.run(["etcd-ca-rotate"], saying: "etcd's CA replaced on 3 members")
            let now = try await digests(of: "etcd/ca.crt", on: hosts)
            #expect(now.count == 1 && now != authority)
            try await new.controller.waitUntilWell()
        }

        @Test("a reinstalled host takes its member's place, also at another address; a living one is refused")
        func replaced() async throws {
            let new = try await cluster()
            let controller = new.controller
            try await controller.run(
                ["etcd-host-replace", "host=etcd2"],
                code: 4,
                saying: "files from an earlier cluster"
            )
            try await lab.run("reinstall", "--bare", "etcd1")
            try await controller.health(until: "a leader is back") { !"\($0)".contains("no leader") }
            try await Clients.undisturbed(by: "etcd-host-replace") {
                try await controller.run(["etcd-host-replace", "host=etcd1"], killedIn: .eachKind)
            }
            // The run's own backup lacks that member.
            _ = try await controller.backup()
            try await controller.waitUntilWell()

            try await lab.run("reinstall", "--bare", "etcd3")
            try await new.moveLastMember()
        }
    }
}
