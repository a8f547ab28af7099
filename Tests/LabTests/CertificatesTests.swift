import Foundation
import Testing

extension LabSuite {
    /// Certificates of all masters renewed while clients read and write.
    @Suite("renewing certificates")
    struct CertificatesTests {
        private static var failures: Regex<(Substring, Substring, Substring)> {
            /([0-9]+) of [0-9]+ reads failed, longest gap [0-9.]+ s; ([0-9]+) of [0-9]+ writes failed/
        }
        /// Those of the lab are good for a year.
        private static let inputs = ["certificates-renew", "--within", "370d"]

        /// Serial numbers by master: of the API server's file, of what it serves, of etcd's, and of what that serves.
        private static func serials() async throws -> [String: [String]] {
            var found: [String: [String]] = [:]
            for master in UpgradeDrill.masters {
                let text = try await Lab.here.shell(
                    master,
                    """
                    cd /etc/kubernetes/pki; serial() { openssl x509 -noout -serial; }
                    serial <apiserver.crt; openssl s_client -connect 127.0.0.1:6443 </dev/null 2>/dev/null | serial
                    serial <etcd/server.crt; openssl s_client -connect 127.0.0.1:2379 </dev/null 2>/dev/null | serial
                    """
                )
                found[master] = text.split(separator: "\n").map(String.init)
            }
            return found
        }

        /// Every master serves new certificates, nothing is left of the renewal, and root's kubeconfig works.
        private static func expectRenewed(since before: [String: [String]]) async throws {
            for (master, now) in try await serials() {
                try #require(now.count == 4, "\(master): \(now)")
                #expect(now[0] == now[1] && now[2] == now[3], "\(master) serves what is in its files")
                #expect(now[0] != before[master]?[0] && now[2] != before[master]?[2], "\(master) has new ones")
                let left = try await Lab.here.shell(
                    master,
                    """
                    cd /var/lib/rollbook-host; ls certificates/unfinished parked/* 2>/dev/null || :
                    cmp /root/.kube/config /etc/kubernetes/admin.conf 2>&1 || :
                    rm -f /root/.kube/config
                    """
                )
                #expect(left.isEmpty, "\(master): \(left)")
            }
        }

        private static func copyAdministrator() async throws {
            for master in UpgradeDrill.masters {
                try await Lab.here.shell(
                    master,
                    "mkdir -p /root/.kube; rm -f /root/.kube/config; cp /etc/kubernetes/admin.conf /root/.kube/config"
                )
            }
        }

        @Test(
            "three masters in turn, with kills: no request fails, no write is lost, and nothing is due afterwards"
        )
        func renewed() async throws {
            try await Lab.here.heal()
            try await Self.copyAdministrator()
            let drill = try await EtcdDrill()
            let before = try await Self.serials()
            let (watch, written) = try await OutageWatch.during {
                try await drill.writing(through: drill.members, fromPod: true) {
                    try await Lab.here.withKubeconfigReader(on: "master1") {
                        let summary = "certificates of 3 masters renewed, the first of them expires on "
                        try await drill.controller.run(Self.inputs, killedIn: .eachKind, saying: summary)
                    }
                }
            }
            let shown = try await drill.controller.rollbook("show")
            let clients = try #require(shown.output.firstMatch(of: Self.failures), "\(shown)")
            print("certificates: \(written) writes kept, \(clients.output.0); \(watch.summary)")
            #expect(clients.output.1 == "0" && clients.output.2 == "0", "\(clients.output.0)")
            #expect(watch.faults.isEmpty, "\(watch)")
            try await Self.expectRenewed(since: before)
            try await drill.expectWhole()
            let again = try await drill.controller.rollbook("plan", "certificates-renew", "-v")
            #expect(again.code == 0 && again.output.contains("and is due from "), "\(again)")
            #expect(!again.output.contains("kubeadm certs renew"), "\(again)")
        }

        @Test("a renewal says that a CA expires long before the new certificates")
        func shortAuthority() async throws {
            let file = "/etc/kubernetes/pki/front-proxy-ca"
            let short = try await Lab.here.shell(
                "master1",
                "openssl x509 -in \(file).crt -signkey \(file).key -days 20"
            )
            for master in UpgradeDrill.masters { try await Lab.here.shell(master, "printf %s '\(short)' >\(file).crt") }
            let note = "not renewed on master2: \(file).crt"
            let answer = try await Controller().run(Self.inputs + ["--on=master2"], saying: note)
            #expect(answer.lines.last?.contains("read the note above") == true, "\(answer)")
        }
    }
}
