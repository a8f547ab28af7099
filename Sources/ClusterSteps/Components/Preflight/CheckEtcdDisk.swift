import ClusterModel
import RunEngine

/// `preflight.etcd-disk`: the disk below etcd is fast enough, as etcd itself has measured since it was started.
///
/// The check writes nothing, unless `measure` is set: a run then imitates the writes of etcd's log next to etcd's data,
/// for 5 s at most. Thresholds: etcd.io "FAQ", 99 % of WAL syncs within 10 ms and of backend commits within 25 ms; ten times the
/// former is where leaders are lost.
struct CheckEtcdDisk: PreflightCheck {
    static let name = "etcd-disk"
    static let title = "Speed of etcd's disk"
    static let summary = "How fast etcd's disk syncs, by etcd's own metrics"

    static let slowSync = 0.010
    static let slowCommit = 0.025
    /// An election's timeout is 1 s, of ten heartbeats of 100 ms.
    static let tooSlow = 0.100
    /// With fewer samples the slowest hundredth is one sample or none.
    static let enough: UInt64 = 100

    @Parameter("true: a run measures with test writes next to etcd's data") var measure = false

    /// Measuring can be repeated, and changes nothing that runs on the host.
    var traits: StepTraits { StepTraits(measure ? .idempotent : .read, changesHost: false) }

    func facts(on target: StepTarget) -> [FactRequest] {
        [FactRequest(EtcdDiskLatency(paths: target.cluster.paths), on: target.name)]
    }

    func concerns(_ host: Host, in cluster: Cluster) -> Bool {
        cluster.etcdHosts.contains { $0.name == host.name }
    }

    func assess(_ facts: any FactReader, on host: Host) async throws -> Assessment {
        let disk = try await facts.read(EtcdDiskLatency(paths: facts.cluster.paths), on: host.name)
        guard let sync = disk.sync, let commit = disk.commit else {
            return .warn(
                "etcd serves no metrics over HTTP (--listen-metrics-urls), so the speed of its disk is not known"
            )
        }
        guard sync.samples >= Self.enough else {
            return .ok("etcd has synced \(sync.samples) times since its start, too few to rate its disk")
        }
        let both = [("WAL syncs", sync, Self.slowSync), ("backend commits", commit, Self.slowCommit)].filter {
            $0.1.samples >= Self.enough
        }
        let speeds = both.map { name, measure, limit in
            "99 % of \(measure.samples) \(name) took at most \(Self.milliseconds(measure.p99)) (wanted: \(Self.milliseconds(limit)))"
        }
        .joined(separator: "; ")
        if both.contains(where: { $0.1.p99 > Self.tooSlow }) {
            return .fail(
                "etcd's disk is too slow: \(speeds)",
                remedy: "move etcd's folder to a disk of its own (SSD or NVMe)"
            )
        }
        return both.contains { $0.1.p99 > $0.2 } ? .warn("etcd's disk is slow: \(speeds)") : .ok(speeds)
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        guard measure, let host = target.host, concerns(host, in: target.cluster),
            target.cluster.policy(of: Self.name).severity != .off
        else { return try await verdict(facts, on: target) }
        let known = try await assess(facts, on: host)
        return .change([
            PlannedChange(
                "measure the disk below \(target.cluster.paths.etcdData): writes of 2300 bytes, each synced, for at most 5 s",
                diff: ["  by etcd's own metrics: \(known.finding)"],
                commands: ["fio --fdatasync=1 --bs=2300 --size=22m (or dd); what is written is removed"]
            )
        ])
    }

    func perform(_ context: StepContext) async throws -> PreflightProof {
        let result = try await context.connection.run(
            RemoteCommand(
                Script.checkEtcdDiskMeasure,
                [context.target.cluster.paths.etcdData, context.target.cluster.paths.kubernetes]
            ),
            limits: CommandLimits(deadline: .seconds(60))
        )
        let words = result.output.text.split(whereSeparator: \.isWhitespace)
        guard result.succeeded, words.count == 3, let count = Int(words[1]), let nanoseconds = Double(words[2]) else {
            throw OperatorMessage(.stepFailed, "the disk could not be measured: \(result.errorOutput.lastLine)")
        }
        let p99 = nanoseconds / 1_000_000_000
        let text =
            "99 % of \(count) synced writes (\(words[0])) took at most \(Self.milliseconds(p99)) "
            + "(wanted: \(Self.milliseconds(Self.slowSync)))"
        context.progress(text)
        guard p99 <= Self.tooSlow else {
            throw OperatorMessage(
                .stepFailed,
                "etcd's disk is too slow: \(text)",
                state: "The test data was removed",
                next: "move etcd's folder to a disk of its own (SSD or NVMe)"
            )
        }
        return PreflightProof(finding: p99 > Self.slowSync ? "slow: \(text)" : text)
    }

    func probe(_ context: StepContext) async throws -> Probe<Output> {
        .notDone(detail: "measuring is simply repeated")
    }

    private static func milliseconds(_ seconds: Double) -> String {
        let tenths = Int((seconds * 10_000).rounded())
        return tenths % 10 == 0 ? "\(tenths / 10) ms" : "\(tenths / 10).\(tenths % 10) ms"
    }
}

/// What etcd on a host has measured of its disk since it was started.
struct EtcdDiskLatency: Fact {
    static let name = "host.etcd-disk"

    struct Measure: Codable, Sendable, Hashable {
        let samples: UInt64
        /// Seconds that 99 % of the samples stay within, between the bounds of a bucket by proportion.
        let p99: Double
    }

    /// Nil where etcd does not answer, or has no such metric.
    struct Value: Codable, Sendable, Hashable {
        let sync: Measure?
        let commit: Measure?
    }

    let paths: ClusterPaths

    var command: RemoteCommand { RemoteCommand(Script.etcdDiskLatency, [paths.kubernetes]) }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        let output = try SectionedOutput(complete: answer)
        let lines = try output.lines("metrics")
        return Value(
            sync: Self.measure(lines, "etcd_disk_wal_fsync_duration_seconds_bucket{le=\""),
            commit: Self.measure(lines, "etcd_disk_backend_commit_duration_seconds_bucket{le=\"")
        )
    }

    /// `…_bucket{le="0.008"} 111`: samples up to a bound, of rising bounds, the last of them `+Inf`.
    static func measure(_ lines: [String], _ prefix: String) -> Measure? {
        var buckets: [(bound: Double, count: UInt64)] = []
        for line in lines where line.hasPrefix(prefix) {
            let rest = line.dropFirst(prefix.count)
            guard let quote = rest.firstIndex(of: "\""), let space = rest.lastIndex(of: " "),
                let bound = rest[..<quote] == "+Inf" ? Double.infinity : Double(rest[..<quote]),
                let count = Double(rest[rest.index(after: space)...]).flatMap(UInt64.init(exactly:))
            else { return nil }
            buckets.append((bound, count))
        }
        guard let last = buckets.last, last.bound == .infinity, last.count > 0 else {
            return buckets.last?.count == 0 ? Measure(samples: 0, p99: 0) : nil
        }
        let rank = Double(last.count) * 0.99
        var below: (bound: Double, count: UInt64) = (0, 0)
        for bucket in buckets {
            guard Double(bucket.count) < rank else {
                let span = bucket.bound == .infinity ? 0 : bucket.bound - below.bound
                let share = (rank - Double(below.count)) / Double(max(1, bucket.count - min(below.count, bucket.count)))
                return Measure(samples: last.count, p99: below.bound + span * share)
            }
            below = bucket
        }
        return nil
    }

    /// It changes with every write.
    func bound(_ value: Value) throws -> JSONValue? { nil }
}

extension Assessment {
    /// What was found, whatever its severity.
    fileprivate var finding: String {
        switch self {
        case .ok(let text), .warn(let text, _), .fail(let text, _), .fixable(let text, _, _): text
        case .later(let kind): "known only after \(kind)"
        }
    }
}
