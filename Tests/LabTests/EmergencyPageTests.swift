import Foundation
import Testing

extension LabSuite {
    @Suite("the commands of Docs/Emergencies.md, with encrypted backups whose key is kept elsewhere")
    struct EmergencyPageTests {
        private let lab = Lab.here

        /// Types the commands of a section, with the lab's names in place of the page's.
        @discardableResult
        private func follow(_ heading: String, on controller: Controller, key: AgeKey) async throws -> String {
            let sections = text(of: lab.scene("../../../Docs/Emergencies.md")).components(separatedBy: "\n## ")
            let section = try #require(sections.first { $0.hasPrefix(heading) })
            let lines = section.matches(of: /\n    rollbook ([^#\n]*)/).map(\.1)
            try #require(lines.contains { $0.contains("--identity KEY_FILE") })
            var output = ""
            for line in lines {
                let newest = try #require(try await controller.backups().backups.first).id
                let command = line.replacing("KEY_FILE", with: key.file).replacing(/\b(NEW_)?ID\b/, with: newest)
                    .replacing("--confirm prod", with: "--confirm lab").replacing(" shop", with: " sample")
                let mirror = " --package-repository http://packages.lab/core:/stable:/v\(Lab.minor())/deb/"
                let more = command.contains("rebuild") ? mirror : ""
                let yes = command.hasPrefix("run ") ? " --yes" : ""
                let answer = try await controller.bash(
                    #""$ROLLBOOK" \#(command)\#(more)\#(yes)"#,
                    deadline: .seconds(1200)
                )
                try #require(answer.code == 0, "\(command): \(answer)")
                output += answer.output
            }
            return output
        }

        @Test("they bring back objects, a damaged certificate, etcd's data and all masters")
        func encrypted() async throws {
            try await lab.apply("network.yaml")
            let key = try await AgeKey()
            let controller = try Controller(backup: ["encryption: required", "recipients: [\(key.recipient)]"])
            #expect(try await controller.backup().encrypted)
            let (delete, get) = ("-n sample delete secret password", "-n sample get secret password")

            try await lab.kubectl(delete)
            #expect(try await follow("Objects were deleted", on: controller, key: key).contains("service/hello"))
            try await lab.kubectl(get)

            try await lab.kubectl(delete)
            try await follow("etcd's data is wrong", on: controller, key: key)
            try await lab.kubectl(get)

            let file = "/etc/kubernetes/pki/front-proxy-ca.key"
            let before = try await lab.shell("master1", "cat \(file)")
            for master in UpgradeDrill.masters { try await lab.shell(master, ": >\(file)") }
            try await follow("Certificates have expired", on: controller, key: key)
            #expect(try await lab.shell("master1", "cat \(file)") == before)

            try await lab.run("reinstall", "master1", "master2", "master3")
            try await follow("All masters are lost", on: controller, key: key)
            try await lab.kubectl(get)

            try await lab.kubectl("create configmap newer")
            for master in ["master2", "master3"] { try await lab.run("fault", "power", "off", master) }
            try await follow("etcd has lost quorum", on: controller, key: key)
            try await lab.shell("master1", "kubectl --kubeconfig /etc/kubernetes/admin.conf get configmap newer")
        }
    }
}
