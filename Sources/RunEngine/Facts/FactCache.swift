package import ClusterModel
import RemoteShell
import Synchronization

/// Reads each fact once, and all facts of a host in one round trip.
package actor FactCache {
    private let cluster: Cluster
    private let connections: any HostConnections
    let parallel: Int
    private let time: (any TimeSource)?
    private var answers: [FactRequest: Result<ProbeBatch.Answer, FactFailure>] = [:]
    /// Parsed answers, each with its fact: checks that compare hosts read the same answer once for every host.
    private var values: [FactRequest: [(fact: any Fact, value: any Sendable)]] = [:]
    /// The requests that are on their way, each with the other callers that wait for its answer.
    private var pending: [FactRequest: [CheckedContinuation<Void, Never>]] = [:]
    private var surveys: [ObjectIdentifier: any Survey] = [:]

    /// Begins without any answer; `parallel` is how many hosts are read at the same time.
    ///
    /// With `time`, each answer records when it was requested and when it arrived, which is needed to compare hosts' clocks.
    package init(
        cluster: Cluster,
        connections: any HostConnections,
        parallel: Int,
        time: (any TimeSource)? = nil
    ) {
        self.time = time
        self.cluster = cluster
        self.connections = connections
        self.parallel = max(1, parallel)
    }

    /// Reads those of `requests` that are not known yet; failures are kept and reported to whoever asks.
    package func prefetch(_ requests: [FactRequest]) async {
        let unknown = requests.filter { answers[$0] == nil }.uniqued
        await read(Dictionary(grouping: unknown.filter { pending[$0] == nil }, by: \.host))
        // The caller that has sent a request answers it within its timeouts, also when it is cancelled.
        for request in unknown where pending[request] != nil {
            await withCheckedContinuation { pending[request]?.append($0) }
        }
    }

    private func read(_ wanted: [HostName: [FactRequest]]) async {
        guard !wanted.isEmpty else { return }
        let hosts = cluster.hosts(named: wanted.keys)
        for request in hosts.flatMap({ wanted[$0.name] ?? [] }) { pending[request] = [] }
        await withTaskGroup(of: [(FactRequest, Result<ProbeBatch.Answer, FactFailure>)].self) { group in
            var waiting = hosts.makeIterator()
            func startNext() {
                guard let host = waiting.next() else { return }
                let requests = wanted[host.name] ?? []
                group.addTask(executorPreference: connections.executor) { [connections, time] in
                    await Self.read(requests, of: host, over: connections, time)
                }
            }
            for _ in 0..<parallel { startNext() }
            while let batch = await group.next() {
                for (request, answer) in batch {
                    answers[request] = answer
                    for caller in pending.removeValue(forKey: request) ?? [] { caller.resume() }
                }
                startNext()
            }
        }
    }

    /// Takes over the answers that `other` got from these hosts; what it could not read is tried again.
    package func reuse(answersOf other: FactCache, from hosts: Set<HostName>) async {
        for (request, answer) in await other.answers where hosts.contains(request.host) {
            if case .success = answer { answers[request] = answer }
        }
    }

    /// A reader for looking at facts outside of any plan.
    package nonisolated func reader(of cluster: Cluster) -> any FactReader {
        RecordingFactReader(cluster: cluster, cache: self, views: StepServices())
    }

    /// The answer to one request; read now when it was not read ahead.
    func answer(to request: FactRequest) async throws(FactFailure) -> ProbeBatch.Answer {
        if answers[request] == nil { await prefetch([request]) }
        guard let answer = answers[request] else {
            throw FactFailure(
                host: request.host,
                fact: request.name,
                message: OperatorMessage(.refused, at: request.host.text, "no such host in the inventory")
            )
        }
        // The request that was sent may have been another fact's.
        return try answer.mapError { FactFailure(host: $0.host, fact: request.name, message: $0.message) }.get()
    }

    /// The value of one fact on one host, parsed only once.
    func value<F: Fact>(of fact: F, on host: HostName) async throws -> F.Value {
        let request = FactRequest(fact, on: host)
        if let known = values[request]?.first(where: { $0.fact as? F == fact }), let value = known.value as? F.Value {
            return value
        }
        let answer = try await answer(to: request)
        if !F.reportsSlowPrograms, let slow = answer.slowPrograms.first { throw slow.message }
        let value = try fact.parse(answer)
        values[request, default: []].append((fact, value))
        return value
    }

    func survey<S: Survey>(_ type: S.Type, of cluster: Cluster) async -> S {
        if let known = surveys[ObjectIdentifier(type)] as? S { return known }
        let survey = await S(reader(of: cluster))
        surveys[ObjectIdentifier(type)] = survey
        return survey
    }

    /// The value of a fact that was read before; nil if it was never requested, or could not be read.
    package func known<F: Fact>(_ fact: F, on host: HostName) async -> F.Value? {
        guard answers[FactRequest(fact, on: host)] != nil else { return nil }
        return try? await value(of: fact, on: host)
    }

    private static func read(
        _ requests: [FactRequest],
        of host: Host,
        over connections: any HostConnections,
        _ time: (any TimeSource)?
    ) async
        -> [(FactRequest, Result<ProbeBatch.Answer, FactFailure>)]
    {
        do {
            let answers: [ProbeBatch.Answer?]
            do {
                answers = try await ask(requests, of: host, over: connections, time)
            } catch  where error.kind == .lost {
                // Reading twice is harmless, and a link that was idle for long may be found dead only now.
                await connections.drop(host.name)
                answers = try await ask(requests, of: host, over: connections, time)
            }
            return zip(requests, answers).map { request, answer in
                (request, answer.map(Result.success) ?? .failure(missing(request)))
            }
        } catch {
            return requests.map {
                ($0, .failure(FactFailure(host: host.name, fact: $0.name, message: error.ofReading.message)))
            }
        }
    }

    /// The limit only catches a host that never stops sending: 20,000 pods are about 6 MiB.
    private static let longestAnswer = 256 << 20
    /// A large answer takes long but keeps arriving, so the deadline is long and the idle timeout is short.
    private static let timeouts = CommandLimits(deadline: .seconds(900), idle: .seconds(60))

    private static func ask(
        _ requests: [FactRequest],
        of host: Host,
        over connections: any HostConnections,
        _ time: (any TimeSource)?
    ) async throws(TransportError) -> [ProbeBatch.Answer?] {
        let connection = try await connections.connection(to: host)
        let discovered = connection.memory?.discovered ?? [:]
        let batch = ProbeBatch(requests.map(\.command), names: requests.map(\.name), discovered: discovered)
        let output = CollectingSink(limit: longestAnswer, time: time)
        // Take the time after connecting, because logging in may take seconds.
        let asked = time?.uptime
        let result: CommandResult
        do { result = try await connection.download(batch.command, to: output, limits: timeouts) } catch {
            // The probes run in their order, so the first one without an answer is the slow one.
            let answers = batch.answers(output: output.bytes, errorOutput: [])
            guard error.isOfSlowHost, let slow = answers.firstIndex(of: nil) else { throw error }
            throw TransportError(error.kind, host: host.name, "\(error.event), while it read \(requests[slow].name)")
        }
        connection.memory?.keep(batch.discovered(in: output.bytes))
        return batch.answers(output: output.bytes, errorOutput: result.errorOutput.bytes) { end in
            guard let asked, let come = output.arrival(of: end), asked <= come else { return nil }
            return asked...come
        }
    }

    private static func missing(_ request: FactRequest) -> FactFailure {
        FactFailure(
            host: request.host,
            fact: request.name,
            message: OperatorMessage(
                .refused,
                at: request.host.text,
                "the host's answer to \(request.name) is incomplete"
            )
        )
    }
}

extension TransportError {
    /// This error for a read-only command: whether the command ran or not, nothing was changed.
    var ofReading: TransportError {
        TransportError(kind, host: host, event, next: next, commandMayHaveStarted: false)
    }
}

/// Collects bytes in memory up to a limit; more is an error, never a silent cut.
package final class CollectingSink: ByteSink {
    private struct Held {
        var bytes: [UInt8] = []
        /// How many bytes were there at which uptime.
        var arrivals: [(count: Int, at: Duration)] = []
    }

    private let collected = Mutex(Held())
    private let limit: Int
    private let time: (any TimeSource)?

    package init(limit: Int, time: (any TimeSource)? = nil) {
        self.limit = limit
        self.time = time
    }

    package var bytes: [UInt8] { collected.withLock { $0.bytes } }

    /// The uptime at which the first `count` bytes were there; nil when they are not, or without a clock.
    func arrival(of count: Int) -> Duration? {
        collected.withLock { held in held.arrivals.first { $0.count >= count }?.at }
    }

    package func write(_ bytes: RawSpan) throws {
        try collected.withLock { held in
            guard held.bytes.count + bytes.byteCount <= limit else {
                throw StepFault("more than \(limit) bytes in one answer")
            }
            unsafe bytes.withUnsafeBytes { unsafe held.bytes.append(contentsOf: $0) }
            if let time { held.arrivals.append((held.bytes.count, time.uptime)) }
        }
    }
}
