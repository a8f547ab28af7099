import ClusterModel
import Foundation
import Testing

@testable import ClusterSteps
@testable import RollbookCLI

extension NotifierTests {
    @Test("a reminder about certificates goes out once at 30, 14, 7, 3 and 1 days, also when that night was missed")
    func reminders() async throws {
        let (log, metrics) = (try file("log", ""), try file("metrics", ""))
        var policy = NotifyPolicy()
        policy.commands = [.init(words: ["/usr/bin/tee", "-a", log])]
        policy.metricsFile = metrics
        var notifier = try notifier(policy)
        notifier.reminderFile = try file("reminder", "")
        for days in (1...32).reversed() where days != 7 {
            var outcome = RunOutcome(.done, "done")
            outcome.certificates = CertificateExpiry(
                host: .controller,
                path: "/a.crt",
                end: UTCMoment(seconds: 9),
                daysLeft: Int64(days),
                next: "it"
            )
            await notifier.ended(outcome, took: .zero)
        }
        #expect(
            try String(contentsOfFile: log, encoding: .utf8).matches(of: /expires in (\d+) day/).map(\.1) == [
                "30", "14", "6", "3", "1",
            ]
        )
        #expect(
            try String(contentsOfFile: metrics, encoding: .utf8).contains(
                "rollbook_certificate_days_left{cluster=\"prod\"} 1\n"
            )
        )
    }
}
