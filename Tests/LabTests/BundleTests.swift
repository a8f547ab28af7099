import Foundation
import TestSupport
import Testing

extension LabSuite {
    @Suite("bundle")
    struct BundleTests {
        private let lab = Lab.here

        /// All files of an unpacked bundle, by their paths in it.
        private func files(in folder: String) throws -> [String: String] {
            try FileManager.default.subpathsOfDirectory(atPath: folder).reduce(into: [:]) { files, path in
                files[path] = FileManager.default.contents(atPath: "\(folder)/\(path)").map {
                    String(decoding: $0, as: UTF8.self)
                }
            }
        }

        /// Plain, in hexadecimal, in a URL, in HTML, and in base64 wherever in a group it begins.
        private static func encodings(of secret: String) -> [String] {
            let base64 = ["", "a", "ab"].map {
                String(Data(($0 + secret).utf8).base64EncodedString().dropFirst(4).dropLast(4))
            }
            return [
                secret, secret.utf8.map { String($0, radix: 16) }.joined(), secret.replacing("&", with: "&amp;"),
                secret.addingPercentEncoding(withAllowedCharacters: .alphanumerics) ?? secret,
            ] + base64.filter { $0.count >= 8 }
        }

        @Test("no planted secret is in it, in any encoding, and no key of the cluster")
        func secrets() async throws {
            var planted: [String] = []
            for host in ["master1", "lb1"] {
                planted += try await lab.run("exec", host, "python3", "-c", text(of: lab.scene("planted.py"))).split(
                    separator: "\n"
                ).map(String.init)
            }
            let keys = try await lab.shell(
                "master1",
                "cd /etc/kubernetes; sed -n 2p pki/ca.key; sed -n 's/.*key-data: //p' admin.conf; sed -n 's/.*secret: //p' enc/encryption.yaml"
            )
            let controller = try Controller()
            let made = await Result { try await files(in: controller.bundle().folder) }
            try await lab.shell(
                "master1",
                "rm -r /etc/kubernetes/manifests/planted* /var/log/pods/kube-system_kube-scheduler-*/*/99.log"
            )
            try await lab.shell("lb1", "rm /etc/haproxy/conf.d/planted.cfg /etc/keepalived/conf.d/planted.conf")
            let all = try made.get()
            print("\(Set(planted).count) secrets planted")
            #expect(Set(planted).count >= 60)
            let places = [
                "master1/manifests/planted.yaml", "master1/logs/kube-scheduler.pod.log", "_api/events.log",
                "lb1/haproxy/planted.cfg",
                "lb1/keepalived/planted.conf", "lb1/logs/haproxy.log",
            ]
            for place in places { #expect(all[place]?.contains("planted") == true, "\(place) is collected") }
            let bytes = all.mapValues { Data($0.utf8) }
            for secret in planted + keys.split(separator: "\n").map(String.init) + ["sample-password"] {
                let forms = Set(Self.encodings(of: secret)).map { Data($0.utf8) }
                #expect(
                    bytes.filter { _, file in forms.contains { file.range(of: $0) != nil } }.map(\.key) == [],
                    "\(secret)"
                )
            }
        }

        @Test(
            "with the API and quorum gone and a host away, it has the others' logs, earlier containers, and Rollbook's runs"
        )
        func worstNight() async throws {
            let controller = try Controller()
            try await controller.backup()
            try await lab.with("service stop master2 etcd", "service stop master3 etcd", "network cut worker2") {
                let start = ContinuousClock.now
                let (answer, folder) = try await controller.bundle("--since", "10m")
                Figure.note(
                    "bundle, API dead, a host away",
                    seconds: Double((ContinuousClock.now - start).components.seconds)
                )
                #expect(answer.code == 13 && answer.output.contains("worker2: not fully collected"), "\(answer)")
                let all = try files(in: folder)
                for path in [
                    "master2/logs/etcd.pod.log", "master1/logs/kube-apiserver.pod.log", "worker1/logs/kubelet.log",
                    "lb1/logs/haproxy.log", "lb2/disks.txt",
                ] {
                    #expect(all[path]?.isEmpty == false, "\(path)")
                }
                let page = try #require(all["index.html"])
                for words in ["etcd has no quorum", "received signal", "nightly-backup", "exit code 0"] {
                    #expect(page.contains(words), "\(words)")
                }
            }
        }

        @Test("a size limit keeps the newest lines, and says what it cut")
        func limited() async throws {
            try await lab.shell(
                "lb2",
                #"now=$(date +%FT%TZ); seq -f "$now haproxy[1]: line %.0f of a long log" 60000 >/var/log/haproxy.log"#
            )
            let controller = try Controller()
            let (answer, folder) = try await controller.bundle("--limit", "1")
            try await lab.shell("lb2", "rm /var/log/haproxy.log")
            let logs = try files(in: folder).filter { $0.key.hasPrefix("lb2/logs/") }
            let log = try #require(logs["lb2/logs/haproxy.file.log"])
            #expect(
                answer.code == 0 && answer.output.contains("lb2/logs/haproxy.file.log: the size limit has cut"),
                "\(answer)"
            )
            #expect(log.hasSuffix("line 60000 of a long log\n") && !log.contains("line 1 of"))
            #expect(logs.values.reduce(0) { $0 + $1.utf8.count } <= (1 << 20) + 1000)
        }
    }
}
