import ClusterModel
import Dispatch
import Glibc
import Journal
import RunEngine
import Synchronization

/// Hands INT, TERM and HUP to what the process is doing at that moment.
///
/// The process has one watcher, which never stops: a signal between two parts of a run must not be lost.
final class SignalWatcher: Sendable {
    typealias Signal = RunInterrupted.Signal

    static let shared = SignalWatcher()

    /// How long TERM and HUP wait for running steps; systemd kills 90 s after TERM.
    private static let grace = DispatchTimeInterval.seconds(30)
    /// How long cancelled planning may take to remove its temporary files.
    private static let cleanUp = DispatchTimeInterval.seconds(5)

    private let queue = DispatchQueue(label: "rollbook.signals")
    private let sources = Mutex<[any DispatchSourceSignal]>([])
    /// The last handler gets the signals.
    private let handlers = Mutex<[@Sendable (Signal) -> Void]>([])
    private let first = Mutex<Signal?>(nil)
    /// Whether the process started with SIGHUP ignored, as under `nohup`.
    private let ignoresHangUp: Bool

    private init() {
        ignoresHangUp = unsafe unsafeBitCast(signal(SIGHUP, SIG_IGN), to: Int.self) == 1
        let watched: [(Int32, Signal)] = [(SIGINT, .interrupt), (SIGTERM, .terminate), (SIGHUP, .hangUp)]
        for (number, reason) in watched {
            signal(number, SIG_IGN)
            sources.withLock { sources in
                let source = DispatchSource.makeSignalSource(signal: number, queue: queue)
                source.setEventHandler { Self.shared.receive(reason) }
                source.resume()
                sources.append(source)
            }
        }
    }

    /// The first signal received, even if it came too late to stop anything.
    ///
    /// No further run may start after it.
    var received: Signal? { first.withLock { $0 } }

    private func receive(_ reason: Signal) {
        if reason != .hangUp || !ignoresHangUp { first.withLock { $0 = $0 ?? reason } }
        handlers.withLock { handlers in
            if let handler = handlers.last { return handler(reason) }
            if reason != .hangUp || !ignoresHangUp { _exit(reason.exitCode.rawValue) }
        }
    }

    private func handling<Value>(
        _ handler: @escaping @Sendable (Signal) -> Void,
        during work: () async throws -> Value
    ) async rethrows -> Value {
        handlers.withLock { $0.append(handler) }
        defer { handlers.withLock { _ = $0.popLast() } }
        return try await work()
    }

    /// For short work that must end, such as the notifications of a run that a signal has stopped.
    func ignoringSignals(during work: () async -> Void) async { await handling({ _ in }, during: work) }

    /// For work that has changed nothing yet: a signal cancels it, and is thrown as a message, so that it can be reported.
    func interruptible<Value: Sendable>(_ work: @escaping @Sendable () async throws -> Value) async throws -> Value {
        let (results, ending) = AsyncStream.makeStream(of: Result<Value, any Error>.self)
        let received = Received()
        let handler: @Sendable (Signal) -> Void = { [self] reason in
            guard reason != .hangUp || !ignoresHangUp else { return }
            received.cancel(for: reason)
            queue.asyncAfter(deadline: .now() + Self.cleanUp) { ending.finish() }
        }
        let result = await handling(handler) {
            received.watch(
                Task { do { ending.yield(.success(try await work())) } catch { ending.yield(.failure(error)) } }
            )
            return await results.first { _ in true }
        }
        if case .success(let value) = result { return value }
        guard let reason = received.signal else { return try (result ?? .failure(CancellationError())).get() }
        throw OperatorMessage(
            reason.exitCode,
            "the signal \(reason.rawValue) came before the first step",
            state: "Nothing was changed"
        )
    }

    /// For the steps of a run: the first signal lets running steps end, and starts no new one.
    ///
    /// A second signal cancels the wait. So does a timeout of 30 s after TERM or HUP, because no operator is there to send a second signal.
    /// Commands continue on the hosts, and `resume` finds them again. `show` is called for the first signal.
    func stopping<Value: Sendable>(
        by stop: StopRequest,
        show: @escaping @Sendable (Signal) -> Void,
        _ work: @escaping @Sendable () async throws -> Value
    ) async throws -> Value {
        let received = Received()
        let handler: @Sendable (Signal) -> Void = { [queue] reason in
            guard stop.requested == nil else { return received.cancel(for: reason) }
            show(reason)
            Terminal.error("rollbook: stopping after the steps that run now; send the signal again to detach at once")
            stop.stop(reason)
            guard reason != .interrupt else { return }
            queue.asyncAfter(deadline: .now() + Self.grace) { received.cancel(for: reason) }
        }
        return try await handling(handler) {
            // A signal may have come just before this handler took over.
            try Task.checkCancellation()
            let task = Task { try await work() }
            received.watch(task)
            return try await task.value
        }
    }
}

/// A signal and the task that it cancels, whichever of them comes first.
private final class Received: Sendable {
    private let state = Mutex<(signal: RunInterrupted.Signal?, cancel: (@Sendable () -> Void)?)>((nil, nil))

    var signal: RunInterrupted.Signal? { state.withLock { $0.signal } }

    func watch(_ task: Task<some Sendable, some Error>) {
        state.withLock { state in
            state.cancel = { task.cancel() }
            if state.signal != nil { task.cancel() }
        }
    }

    func cancel(for signal: RunInterrupted.Signal) {
        state.withLock { state in
            state.signal = state.signal ?? signal
            state.cancel?()
        }
    }
}
