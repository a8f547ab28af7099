import Testing

extension LabSuite {
    @Suite("the drain of an API server whose master is overloaded")
    struct SlowMasterTests {
        private let lab = Lab.here
        private let controller: Controller

        init() throws { controller = try Controller() }

        /// Runs the steps on master2, where kubectl needs that long before it asks for an EndpointSlice.
        private func run(_ steps: String, delay seconds: Int) async throws -> Answer {
            let stage = "{ name: Stop, on: master2, takeOut: [api], steps: \(steps), gate: [controlplane.ready] }"
            try controller.write("format: 1\nrunbook: own\nsummary: A test\nstages: [\(stage)]\n", to: "own.yaml")
            let install = """
                printf '%s\\n' '#!/bin/sh' 'case $* in *" endpointslice "*) sleep \(seconds) ;; esac' \
                    'exec /usr/bin/kubectl "$@"' >/usr/local/bin/kubectl && chmod 755 /usr/local/bin/kubectl
                """
            try await lab.shell("master2", install)
            let answer = try await controller.run(["own.yaml"])
            try await lab.shell("master2", "rm /usr/local/bin/kubectl")
            return answer
        }

        @Test("with a slow kubectl, the API server's port is closed before its only etcd stops")
        func slow() async throws {
            let watch = """
                timeout 300 sh -c 'while ss -Hltn sport = :2379 | grep -q .; do sleep 0.1; done' &&
                    echo "API servers that listen: $(ss -Hltn sport = :6443 | wc -l)"
                """
            async let atEndOfEtcd = lab.shell("master2", watch)
            _ = try await run("[{ uses: etcd.park }, { uses: etcd.start }]", delay: 6)
            #expect(try await atEndOfEtcd.contains("API servers that listen: 0"))
        }

        @Test("with a kubectl that hangs, the API server is restarted, and the result has a warning")
        func hangs() async throws {
            let process = "pgrep -x kube-apiserver"
            let before = try await lab.shell("master2", process)
            let answer = try await run(
                "[{ uses: controlplane.restart, with: { component: kube-apiserver } }]",
                delay: 600
            )
            #expect(try await lab.shell("master2", process) != before)
            let warning = "warning for master2: requests of pods may have failed: the API server was not drained"
            #expect(answer.output.contains(warning) && answer.output.contains("read the warning above"), "\(answer)")
            let advice = try #require(answer.output.firstMatch(of: /restarted pods: (kubectl [a-zA-Z -]+)/)).1
            let pods = try await lab.shell("master2", "KUBECONFIG=/etc/kubernetes/admin.conf \(advice)")
            #expect(pods.contains("RESTARTS") && pods.contains("kube-system"), "\(pods)")
            for view in [["show"], ["show", "--html", "-"]] {
                let shown = try await controller.process(view).run()
                #expect(shown.output.contains("master2: requests of pods may have failed"), "\(shown)")
            }
            let json = try await controller.rollbook("show", "--format", "json")
            #expect(json.output.contains(#""warnings":[{"host":"master2","text":"requests of pods"#), "\(json)")
        }
    }
}
