import Foundation
import Testing

extension LabSuite {
    @Suite("rehearsing a restore")
    struct RehearsalTests {
        @Test("disturbs no client, leaves nothing, and tells the loss and the outage, also on its page")
        func rehearsed() async throws {
            let drill = try await EtcdDrill()
            let controller = drill.controller
            try await controller.run(["restore-rehearsal"], code: 4, saying: "no backup")
            let backup = try await controller.backup().id
            let members = try await drill.memberIDs()
            let killed = try await controller.rollbook("run", "restore-rehearsal", "--yes") { running in
                try await running.line(with: "checking", within: .seconds(200))
                try running.kill()
            }
            #expect(killed.code == -9, "\(killed)")
            try await Clients.undisturbed(by: "restore-rehearsal") {
                let answer = try await controller.run(["restore-rehearsal"], saying: "backup \(backup) can be restored")
                #expect(
                    answer.output.contains(
                        /would lose all that was written in the last .* \([1-9][0-9]* writes\), with an outage of about/
                    )
                )
            }
            #expect(try await drill.memberIDs() == members)
            for host in drill.members {
                #expect(
                    try await Lab.here.shell(
                        host,
                        "ls -d \(drill.topology.data).restore-* \(drill.topology.data)/.restore-* 2>/dev/null || :"
                    ) == ""
                )
            }
            try await controller.rollbook("show", "--html", "page.html")
            let page = text(of: controller.folder.path + "/page.html")
            for words in ["(level 4)", "\(drill.members[2]): its data arrived whole", "not rehearsed"] {
                #expect(page.contains(words), "\(words)")
            }
        }
    }
}
