import Foundation
import Testing

extension LabSuite {
    @Suite("monitoring, with a real Prometheus")
    struct MonitoringTests {
        private let lab = Lab.here

        private struct Query: Decodable {
            struct Sample: Decodable { let metric: [String: String] }
            struct Samples: Decodable { let result: [Sample] }
            let data: Samples
        }

        private let controller: Controller

        init() throws { controller = try Controller() }

        /// The series of an expression, each as the values of these labels; nil while Prometheus does not answer.
        private func series(_ expression: String, by labels: String...) async throws -> [String]? {
            let ask = #"curl -s --noproxy '*' --data-urlencode "query=$Q" http://127.0.0.1:19090/api/v1/query"#
            let found = try? await controller.bash(ask, environment: ["Q": expression]).decode(Query.self)
            return found?.data.result.map { sample in labels.compactMap { sample.metric[$0] }.joined(separator: " ") }
                .sorted()
        }

        /// Does what the timer of `schedule health` does, until the series are these.
        private func expect(_ expression: String, by labels: (String, String), toBe wanted: [String]) async throws {
            let end = ContinuousClock.now + .seconds(150)
            while true {
                let job =
                    #"eval "$($ROLLBOOK schedule health --every 1m --format cron --output metrics/health.prom | sed -n 's/.* root //p')""#
                _ = try await controller.bash(job)
                let found = try await series(expression, by: labels.0, labels.1)
                if found == wanted { return print("\(expression): \(wanted)") }
                guard ContinuousClock.now < end else {
                    throw TooLate(description: "\(expression) is \(found ?? []), not \(wanted)")
                }
                try await Task.sleep(for: .seconds(3))
            }
        }

        /// Those that wait count too.
        ///
        /// `ClusterDegraded` goes with every fault.
        private func expectAlerts(_ wanted: String...) async throws {
            try await expect(#"ALERTS{alertname!="ClusterDegraded"}"#, by: ("alertname", "host"), toBe: wanted)
        }

        private func expectQuiet() async throws {
            try await expect(
                #"rollbook_health_verdict{verdict="well"} == 1 and on () (time() - rollbook_health_timestamp_seconds < 30)"#,
                by: ("verdict", ""),
                toBe: ["well"]
            )
            try await expect("ALERTS", by: ("alertname", "host"), toBe: [])
        }

        private func withPrometheus(_ body: @escaping @Sendable () async throws -> Void) async throws {
            let scene = Process(
                program: "/bin/sh",
                arguments: ["-e", lab.scene("prometheus.sh"), lab.tool],
                environment: controller.environment.merging([
                    "ROLLBOOK": lab.program, "PATH": "/usr/sbin:/usr/bin:/sbin:/bin",
                ]) { $1 },
                directory: controller.folder.path,
                deadline: .seconds(1800)
            )
            _ = try await scene.run { prometheus in
                try await prometheus.line(with: "Server is ready")
                try await body()
                try prometheus.kill()
            }
        }

        @Test("quiet on a cluster as kubeadm makes it, and the right alert for a stale backup")
        func closed() async throws {
            try await withPrometheus {
                try await expect(
                    "count by (part) (up == 0)",
                    by: ("part", ""),
                    toBe: ["controller-manager", "etcd", "load-balancer", "scheduler"]
                )
                // This controller has made no backup yet.
                try await expectAlerts("BackupTooOld")
                try await staleBackup()
            }
        }

        @Test("quiet once all parts serve metrics, and the right alert for a dead HAProxy and a stopped member")
        func opened() async throws {
            try await controller.backup()
            try await withPrometheus {
                try await open()
                try await expect("count(up == 1) == 15", by: ("", ""), toBe: [""])
                try await expectQuiet()
                try await requireKnownMetrics()
                try await lab.with("service stop lb2 haproxy") { try await expectAlerts("LoadBalancerDown lb2") }
                try await expectQuiet()
                try await lab.play("health-faults.sh", on: ["master3"], "no-etcd", "make")
                let member = await Result {
                    try await expect(
                        #"ALERTS{alertname=~"Etcd.*|Load.*|VIP.*|Backup.*|ClusterDown"}"#,
                        by: ("alertname", "host"),
                        toBe: ["EtcdMemberDown master3"]
                    )
                }
                try await lab.play("health-faults.sh", on: ["master3"], "no-etcd", "undo")
                try member.get()
            }
        }

        private func staleBackup() async throws {
            let old = try await controller.bash(
                "faketime -f -30h $ROLLBOOK run nightly-backup --yes --quiet",
                environment: ["DONT_FAKE_MONOTONIC": "1"]
            )
            try #require(old.code == 0, "\(old)")
            try await expectAlerts("BackupTooOld")
            try await controller.health(until: "a stale backup") { $0.causes.map(\.part) == ["backup"] }
            try await controller.backup()
            try await expectQuiet()
        }

        private func open() async throws {
            try controller.write(try await controller.rollbook("monitoring", "settings").output, to: "settings.yaml")
            try await controller.run(["control-plane-settings", "file=settings.yaml"])
            try await controller.run(["load-balancers-configure", "metrics=add"], killedIn: .eachKind)
            try await controller.expectIdle("load-balancers-configure", "metrics=add")
            let codes = try await controller.bash(
                """
                ask() { curl -sk --noproxy '*' -o page -w '%{http_code} ' "$@"; }
                ask https://10.77.0.11:10259/metrics; ask https://10.77.0.11:10257/metrics; ask -X POST http://10.77.0.11:2381/v3/kv/range
                ask http://10.77.0.31:8405/stats; grep -c 'name="action"' page
                """
            )
            #expect(
                codes.output == "403 403 404 200 0\n",
                "only metrics and statistics can be read, and nothing changed"
            )
        }

        /// A rule on a metric that does not exist is quiet for ever.
        private func requireKnownMetrics() async throws {
            let rules = try await controller.rollbook("monitoring", "rules").output
            let names = Set(rules.matches(of: /([a-z_]+)\{cluster=/).map { String($0.1) })
            #expect(names.count > 15)
            for name in names { #expect(try await series("count(\(name))")?.count == 1, "\(name)") }
            #expect(try await controller.bash("promtool check metrics <metrics/health.prom").code == 0)
        }
    }
}
