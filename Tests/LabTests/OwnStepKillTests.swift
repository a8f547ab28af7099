import Testing

extension LabSuite {
    @Suite("the kinds of step that only users' own runbooks have")
    struct OwnStepKillTests {
        private let lab = Lab.here

        /// The checks keep the steps for files at work until their kill.
        private static let runbook = """
            format: 1
            runbook: own
            summary: A test
            stages:
              - name: Own
                on: master2
                steps:
                  - { uses: file.put, with: { path: /run/own-file, content: new, check: sleep 1 } }
                  - { uses: file.edit-line, with: { path: /run/own-lines, line: second, check: sleep 1 } }
                  - { uses: package.ensure, with: { name: lab-kernel, state: absent } }
                  - { uses: controlplane.restart, with: { component: kube-scheduler } }

            """

        @Test("each is killed, and has its effect once after the resume")
        func killed() async throws {
            try await lab.heal()
            let controller = try Controller()
            try controller.write(Self.runbook, to: "own.yaml")
            try await lab.play("security-updates.sh", on: ["master2"])
            let scheduler = try await lab.shell("master2", "echo first >/run/own-lines; pgrep -x kube-scheduler")

            let kinds = try await controller.run(["own.yaml"], killedIn: .eachKind)
            #expect(kinds.isSuperset(of: ["file.put", "file.edit-line", "package.ensure", "controlplane.restart"]))
            #expect(try await lab.shell("master2", "cat /run/own-lines /run/own-file") == "first\nsecond\nnew")
            #expect(try await !lab.shell("master2", "dpkg -s lab-kernel || :").contains("ok installed"))
            #expect(try await lab.shell("master2", "pgrep -x kube-scheduler") != scheduler)
            try await lab.shell("master2", "dpkg -P lab-held; rm /etc/apt/sources.list.d/security.list")
        }
    }
}
