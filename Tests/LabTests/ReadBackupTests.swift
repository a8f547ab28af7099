import Foundation
import TestSupport
import Testing

extension LabSuite {
    /// The cluster's own API server on a backup, on a controller that has neither etcd nor kubectl for it.
    @Suite("Kubernetes reads a backup")
    struct ReadBackupTests {
        private static let keys = "/etc/kubernetes/enc/encryption.yaml"

        private func timed(_ name: String, _ process: Process) async throws -> Answer {
            let started = Date.now
            let answer = try await process.run()
            Figure.note(name, seconds: -started.timeIntervalSinceNow)
            return answer
        }

        private func expectNothingLeft(of controller: Controller) async throws {
            let left =
                "pgrep -u 65533 -r D,R,S,T || pgrep -f '^socat .*UNIX-CONNECT:socket' || ls -A \(controller.sets)/.staging | grep ."
            let answer = try await controller.bash(
                "for _ in $(seq 100); do { \(left); } >left || exit 0; sleep 0.2; done; cat left; exit 1"
            )
            #expect(answer.code == 0, "\(answer)")
        }

        /// Takes a backup while these masters' files of keys are changed.
        ///
        /// Their API servers read the file only at their start.
        private func backup(
            of controller: Controller,
            on masters: [String],
            keysChangedBy script: String
        ) async throws -> String {
            for master in masters {
                try await Lab.here.shell(master, "cp -p \(Self.keys) /root/keys && \(script) \(Self.keys)")
            }
            let answer = try await controller.rollbook("run", "nightly-backup", "--yes", "--quiet")
            for master in masters { try await Lab.here.shell(master, "mv /root/keys \(Self.keys)") }
            print("\(script): \(answer)")
            return try #require(try await controller.backups().backups.first).id
        }

        private static let wrongKey =
            "sed -i 's|secret: .*|secret: \(Data(repeating: 7, count: 32).base64EncodedString())|'"

        @Test("at level 4, and with kubectl, which sees what was deleted since, and changes nothing")
        func read() async throws {
            let controller = try Controller()
            try await Lab.here.run("kubectl", "-n", "sample", "create", "configmap", "gone", "--from-literal=word=한글")
            let id = try await controller.backup().id
            try await Lab.here.run("kubectl", "-n", "sample", "delete", "configmap", "gone")
            let secrets = try await Lab.here.run("kubectl", "get", "secrets", "-A", "-o", "name").split(separator: "\n")
                .count

            let verified = try await timed("level 4", controller.process(["backups", "verify", "--level", "4"]))
            #expect(verified.code == 0 && verified.output.contains("\(id): ok, level 4 reached"), "\(verified)")
            #expect(
                verified.output.contains(" \(secrets) Secrets") && !verified.output.contains("not checked"),
                "\(verified)"
            )
            #expect(try await controller.backups().backups.first?.level == 4)

            let question = [
                "backups", "kubectl", "--", "-n", "sample", "get", "cm", "gone", "-o", "jsonpath={.data.word}",
            ]
            let word = try await timed("first answer of backups kubectl", controller.process(question))
            #expect(word.code == 0 && word.output == "한글", "\(word)")
            try await expectNothingLeft(of: controller)
        }

        @Test("as files, with Secrets only on request")
        func exported() async throws {
            let controller = try Controller()
            try await controller.backup()
            let answer = try await controller.bash(
                """
                set -e
                "$ROLLBOOK" backups export --out all; "$ROLLBOOK" backups export --out one -n sample --secrets
                grep -q 'name: web$' all/apps/deployments.yaml; grep -q 'kind: Widget' all/sample.lab/widgets.yaml
                grep -q "password: $(printf sample-password | base64)" one/core/secrets.yaml
                find all one -perm /077 -o -name '*.part'; grep -rl -e 'namespace: demo' one || :
                grep -rl -e '^  kind: Secret$' -e "$(printf sample-password | base64)" all || :
                """
            )
            #expect(answer.code == 0 && answer.lines.count == 2, "\(answer)")
            let again = try await controller.rollbook("backups", "export", "--out", "all")
            #expect(again.code == 4 && again.errors.contains("already exists"), "\(again)")
            let mistyped = try await controller.rollbook("backups", "export", "--out", "none", "-n", "smaple")
            #expect(mistyped.code == 2 && mistyped.errors.contains("no objects in the namespace smaple"), "\(mistyped)")
        }

        @Test("served: to its caller only, read-only, without Secrets, and gone after a kill")
        func served() async throws {
            let key = try await AgeKey()
            let controller = try Controller(backup: ["encryption: required", "recipients: [\(key.recipient)]"])
            try await controller.backup()
            let closed = try await controller.rollbook("backups", "serve")
            #expect(closed.code == 4 && closed.errors.contains("--identity"), "\(closed)")
            let program = "\(Lab.releases)/v\(Lab.version)/kubectl"
            let server = Process(
                program: "/bin/sh",
                arguments: ["-c", #"exec "$0" backups serve --identity "$1" >kubeconfig"#, Lab.here.program, key.file],
                environment: controller.environment,
                directory: controller.folder.path
            )
            let ended = try await server.run { running in
                try await running.line(with: "serving ", within: .seconds(200))
                func kubectl(_ words: String) async throws -> Answer {
                    try await controller.bash("\(program) --kubeconfig kubeconfig \(words)")
                }
                #expect(try await kubectl("get widgets -A -o name").output == "widget.sample.lab/first\n")
                #expect(try await kubectl("auth can-i list pods -A").output == "yes\n")
                for words in [
                    "get secrets -A", "-n sample get secret password", "-n demo delete deploy web",
                    "--as system:admin get ns",
                ] {
                    #expect(try await kubectl(words).errors.contains("Forbidden"), "\(words)")
                }
                let stranger = try await controller.bash(
                    """
                    other='setpriv --reuid=65534 --regid=65534 --clear-groups'
                    $other cat "$(grep -o '/[^"]*/token' kubeconfig)"
                    $other curl -sk -o /dev/null -w '%{http_code}' "$(grep -o 'https://.*' kubeconfig)/api/v1/namespaces"
                    """
                )
                #expect(stranger.output == "401" && stranger.errors.contains("Permission denied"), "\(stranger)")
                try running.kill()
            }
            #expect(ended.code == -9, "\(ended)")
            try await expectNothingLeft(of: controller)
        }

        @Test("a wrong key on one master, or a lost one, fails level 4 and not level 3; the backup stays")
        func keys() async throws {
            let controller = try Controller()
            let wrong = try await backup(of: controller, on: ["master2"], keysChangedBy: Self.wrongKey)
            let first = try await controller.rollbook("backups", "verify", wrong, "--level", "4")
            #expect(first.code == 9 && first.output.contains("BAD, level 3 reached"), "\(first)")
            #expect(first.output.contains("with the keys of master2: secrets cannot be read"), "\(first)")
            #expect(!first.output.contains("keys of master1"), "\(first)")

            let lost = try await backup(of: controller, on: UpgradeDrill.masters, keysChangedBy: "rm")
            let second = try await controller.rollbook("backups", "verify", lost, "--level", "4")
            #expect(second.code == 9 && second.output.contains("lacks \(Self.keys)"), "\(second)")
            #expect(second.output.contains("secrets cannot be read"), "\(second)")
            #expect(try await controller.backups().backups.map { "\($0.level) \($0.good)" } == ["3 false", "3 false"])
        }

        @Test("every night, if the inventory asks; a backup that fails pushes out no older one")
        func nightly() async throws {
            let key = try await AgeKey()
            let controller = try Controller(backup: [
                "encryption: required", "recipients: [\(key.recipient)]", "verify: { level: 4, identity: \(key.file) }",
                "retention: { last: 1, daily: 0, weekly: 0, monthly: 0, minGood: 1 }",
            ])
            let good = try await controller.backup()
            #expect(good.level == 4)
            let unreadable = try await backup(of: controller, on: UpgradeDrill.masters, keysChangedBy: Self.wrongKey)
            #expect(try await controller.backups().backups.map(\.id) == [unreadable, good.id])
            #expect(try await controller.runs().first?.exitCode == 9)
        }

        @Test("what cannot be reached in isolation is named, and fails nothing")
        func unreachable() async throws {
            let controller = try Controller()
            let drill = try await EtcdDrill()
            try await Lab.here.play("unreachable-in-isolation.sh", on: ["master1"])
            // As the cluster's own API servers would have written them.
            let planted = [
                "/registry/secrets/elsewhere/sealed": "k8s:enc:kms:v2:vault:sealed",
                "/registry/lab.example/gears/old":
                    #"{"apiVersion":"lab.example/v1","kind":"Gear","metadata":{"name":"old"}}"#,
                "/registry/podsecuritypolicy/left-over": "k8s",
            ]
            for (key, value) in planted { _ = try await drill.etcdctl("put", key, value) }
            let kms =
                "sed -i 's|^\\( *\\)- identity: {}|\\1- kms: {apiVersion: v2, name: vault, endpoint: \"unix:///run/kms.sock\"}\\n&|'"
            let id = try await backup(of: controller, on: UpgradeDrill.masters, keysChangedBy: kms)
            let both = try await backup(
                of: controller,
                on: UpgradeDrill.masters,
                keysChangedBy: "\(kms) \(Self.keys) && \(Self.wrongKey)"
            )
            for key in planted.keys { _ = try await drill.etcdctl("del", key) }
            // With that webhook, no API server could start in a later test.
            try await Lab.here.kubectl(
                "delete --wait=false validatingwebhookconfiguration/absent apiservice/v1.absent.lab.example crd/gears.lab.example"
            )

            let excused = try await controller.rollbook("backups", "verify", both, "--level", "4")
            #expect(
                excused.code == 9 && excused.output.contains("secrets cannot be read"),
                "a KMS is no excuse: \(excused)"
            )
            let answer = try await controller.rollbook("backups", "verify", id, "--level", "4")
            #expect(answer.code == 0, "\(answer)")
            for words in [
                "secrets: 1 encrypted by a KMS", "gears.lab.example: some need their conversion webhook",
                "1 key in /registry/podsecuritypolicy", "v1.absent.lab.example: served by other servers",
            ] { #expect(answer.output.contains("not checked: " + words), "\(words): \(answer)") }
        }
    }
}
