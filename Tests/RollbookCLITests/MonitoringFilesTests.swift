import ArgumentParser
import ClusterModel
import Foundation
import TestSupport
import Testing

@testable import RollbookCLI

/// That Prometheus takes them, and alerts by them, is tested on the lab.
@Suite("What Prometheus is given")
struct MonitoringFilesTests {
    @Test("as reviewed", arguments: MonitoringFiles.Form.allCases)
    func reviewed(form: MonitoringFiles.Form) throws {
        let cluster = Cluster.sample()
        let jobs = ScrapeJob.all(in: cluster, balancerPort: 8405, controller: "10.0.0.5:9100")
        let files = MonitoringFiles(
            cluster: cluster,
            form: form,
            jobs: jobs,
            namespace: "monitoring",
            credentials: "/etc/it's",
            labels: ["release": "stack"]
        )
        let parts: [MonitoringFiles.Part] = form == .prometheus ? MonitoringFiles.Part.allCases : [.scrape, .rules]
        let text = parts.map(files.text).joined(separator: "\n---\n") + "\n"
        let golden = URL(filePath: #filePath).deletingLastPathComponent().appending(
            path: "Fixtures/monitoring-\(form.rawValue).yaml"
        )
        #expect(try GoldenFile(golden).difference(from: Array(text.utf8)) == nil)
    }

    @Test("closed ports can be left out, and no job looks like one of etcd's mixin")
    func besideOtherRules() throws {
        func parts(_ arguments: String...) throws -> [String] {
            let closed = try MonitoringCommand.parse(["--controller", "a:1"] + arguments).closedParts
            return ScrapeJob.all(in: .sample(), balancerPort: 1, controller: "a:1", closed: closed).map(\.part)
        }
        #expect(try parts("--format", "operator", "--opened", "none") == ["api-server", "controller"])
        #expect(try parts("--format", "operator", "--opened", "etcd") == ["etcd", "api-server", "controller"])
        #expect(try parts("--format", "operator").count == 6)
        #expect(throws: (any Error).self) { try parts("--opened", "haproxy") }

        let id = try #require(ClusterID("external-etcd"))
        let names = ScrapeJob.all(in: .sample(), balancerPort: 1, controller: "a:1").map { $0.name(in: id) }
        #expect(Set(names).count == 6 && !names.contains { $0.contains("etcd") })
    }

    @Test("health's timer takes no verdict for a failure of the job")
    func timer() throws {
        let units = ScheduledUnits(
            name: "h",
            runbook: "h",
            command: ["/bin/rollbook", "health"],
            rhythm: .everyMinutes(2)
        )
        #expect(units.service.contains("SuccessExitStatus=4 10 11 13") && units.timer.contains("OnCalendar=*:0/2"))
        #expect(try units.crontab().hasSuffix("*/2 * * * * root /bin/rollbook health"))
    }
}
