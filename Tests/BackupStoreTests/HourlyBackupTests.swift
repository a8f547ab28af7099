import ClusterModel
import Testing

@testable import BackupStore

@Suite("Backups every hour")
struct HourlyBackupTests {
    private static let hour = 60
    private static let day = 24 * hour
    private var policy = BackupPolicy()

    init() {
        policy.interval = .minutes(60)
        policy.retention.hourly = 24
        policy.verification = .init(level: 4, identity: nil, every: .days(1))
    }

    private func moment(_ minutes: Int) -> UTCMoment { UTCMoment(seconds: RetentionTests.origin + Int64(minutes) * 60) }

    private func set(_ minutes: Int, level: Int = 2) -> BackupSummary {
        BackupSummary(id: BackupID(moment: moment(minutes), random: 1), level: level)
    }

    private func schedule(_ sets: [BackupSummary], bad: [BackupID] = [], _ policy: BackupPolicy) -> RestoreTestSchedule?
    {
        RestoreTestSchedule(
            policy,
            Catalogue(sets: sets, problems: [], bad: bad, quarantined: [], staging: [], trash: [])
        )
    }

    /// Does what a backup run does, again and again; returns the backups that are left, and when they were tested.
    private func simulate(
        days: Int,
        every minutes: Int,
        _ policy: BackupPolicy
    ) throws -> (left: [BackupSummary], tests: [Int]) {
        var sets: [BackupSummary] = []
        var tests: [Int] = []
        for now in stride(from: 0, to: days * Self.day, by: minutes) {
            let isDue = schedule(sets, policy)?.recentTest(at: moment(now)) == nil
            if isDue { tests.append(now) }
            sets.insert(set(now, level: isDue ? 4 : 2), at: 0)
            var plan = RetentionPlan(
                policy: policy.retention,
                interval: policy.interval,
                now: moment(now),
                occasion: .afterBackup(sets[0].id)
            )
            plan.newestTested = schedule(sets, policy)?.newestTested?.id
            let decision = plan.decide(sets)
            try #require(decision.refusal == nil)
            sets.removeAll { set in decision.delete.contains { $0.id == set.id } }
        }
        return (sets, tests)
    }

    @Test("a year leaves 24 hours, 7 days, 5 weeks and 12 months, and had one restore test each day")
    func year() throws {
        let (left, tests) = try simulate(days: 365, every: Self.hour, policy)
        let hours = (0..<24).reversed().map { "2026-12-31T\($0 < 10 ? "0" : "")\($0)" }
        let days = ["12-30", "12-29", "12-28", "12-27", "12-26", "12-25"]
        let sundays = ["12-20", "12-13", "12-06"]
        let months = [
            "11-30", "10-31", "09-30", "08-31", "07-31", "06-30", "05-31", "04-30", "03-31", "02-28", "01-31",
        ]
        let older = (days + sundays + months).map { "2026-\($0)T00" }
        #expect(left.map { String($0.id.moment.description.prefix(13)) } == hours + older)
        #expect(left.dropFirst(23).allSatisfy { $0.level == 4 })
        #expect(tests == (0..<365).map { $0 * Self.day })
    }

    @Test("the tested backup stays although later ones of its hour exist, so that it is not tested again")
    func quarterly() throws {
        var policy = policy
        policy.interval = .minutes(15)
        let (left, tests) = try simulate(days: 3, every: 15, policy)
        #expect(tests == [0, Self.day, 2 * Self.day])
        #expect(left.filter { $0.level == 4 }.map(\.id) == [2, 1, 0].map { set($0 * Self.day).id })
    }

    @Test("a policy without the new keys keeps the last three and one of each day, and tests each backup")
    func earlierPolicy() throws {
        var policy = BackupPolicy()
        policy.verification = .init(level: 4, identity: nil)
        let (left, tests) = try simulate(days: 2, every: Self.hour, policy)
        #expect(left.map(\.id) == [47, 46, 45, 23].map { set($0 * Self.hour).id })
        #expect(tests.count == 48)
    }

    @Test("a test is due after a failed one, one at a lower level, or a clock that went back")
    func due() {
        let (tested, now) = (set(Self.hour, level: 4), moment(5 * Self.hour))
        var unreadable = set(2 * Self.hour, level: 3)
        unreadable.unreadable = "no key"
        #expect(schedule([tested], bad: [set(0).id], policy)?.recentTest(at: now) == tested)
        #expect(schedule([unreadable, tested], policy)?.recentTest(at: now) == nil)
        #expect(schedule([tested], bad: [unreadable.id], policy)?.recentTest(at: now) == nil)
        #expect(schedule([set(Self.hour, level: 3)], policy)?.recentTest(at: now) == nil)
        #expect(schedule([tested], policy)?.recentTest(at: moment(0)) == nil)
    }

    @Test("while no backup is good, the hours and days are kept all the same")
    func degraded() {
        let weak = (1...72).map { BackupSummary(id: set($0 * Self.hour).id, result: .degraded) }
        let plan = RetentionPlan(
            policy: policy.retention,
            interval: policy.interval,
            now: moment(3 * Self.day),
            occasion: .asked
        )
        let hours = (49...72).reversed() + [47, 23, 0]
        #expect(plan.decide([set(0)] + weak).keep.map(\.id) == hours.map { set($0 * Self.hour).id })
    }

    @Test("a place keeps the tested backup, also where it keeps no hours")
    func testedCopy() {
        let here = (0..<10).map { BackupSummary(id: set($0 * Self.hour).id, level: $0 == 2 ? 4 : 2, encrypted: true) }
        let plan = CopyPlan(
            here: here,
            there: [],
            policy: RetentionPolicy(),
            interval: policy.interval,
            now: moment(9 * Self.hour),
            newestTested: here[2].id
        )
        #expect(plan.send == [9, 8, 7, 2].map { here[$0].id })
    }

    @Test(
        "data is lost if kube-system is another, or the revision went back without a restore",
        arguments: [
            ("a", "1", 100, false), ("a", "2", 50, false), (nil, "1", 200, false),
            ("b", "1", 200, true), ("a", "1", 50, true), (nil, "2", 1, true),
        ] as [(String?, String, Int64, Bool)]
    )
    func lostData(uid: String?, cluster: String, revision: Int64, isLost: Bool) {
        let earlier = EtcdHistory(kubeSystemUID: "a", etcdCluster: "1", revision: 100)
        let now = EtcdHistory(kubeSystemUID: uid, etcdCluster: cluster, revision: revision)
        #expect((now.loss(since: earlier) != nil) == isLost)
    }

    @Test("a place gets the hours that its own retention keeps")
    func copies() {
        let here = (0..<10).map { BackupSummary(id: set($0 * Self.hour).id, encrypted: true) }
        var keep = RetentionPolicy()
        keep.hourly = 6
        let plan = CopyPlan(
            here: here,
            there: Array(here[3...8]),
            policy: keep,
            interval: policy.interval,
            now: moment(9 * Self.hour)
        )
        #expect(plan.send == [here[9].id] && plan.remove == [here[3].id])
    }

    @Test(
        "the limits follow the interval",
        arguments: [(15, 30, 30), (hour, 2 * hour, 2 * hour), (6 * hour, 8 * hour, 6 * hour), (day, 26 * hour, day)]
    )
    func limits(interval: Int, overdue: Int, skipping: Int) {
        var policy = policy
        policy.interval = .minutes(interval)
        #expect(policy.maxAge == .minutes(overdue) && policy.maxAgeForSkipping == .minutes(skipping))
    }
}
