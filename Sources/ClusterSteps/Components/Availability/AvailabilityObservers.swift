import ClusterModel
import RunEngine

/// The masters that measure for a run, and what those counted that were relieved: all that no `availability.report` has told yet.
struct AvailabilityObservers {
    /// What one master counted until another took over.
    struct Shift: Codable, Sendable {
        let observer: HostName
        let count: AvailabilityCount
    }

    private(set) var atWork: [HostName] = []
    private(set) var shifts: [Shift] = []

    init(_ context: StepContext) throws {
        let results = try context.results(of: MeasureAvailability.kind, ReportAvailability.kind)
        for result in results where result.succeeded && result.output != .null {
            guard result.kind == MeasureAvailability.kind else {
                atWork.removeAll { Self.report(on: result.host, isAbout: $0) }
                shifts.removeAll { Self.report(on: result.host, isAbout: $0.observer) }
                continue
            }
            let output = try result.output.decode(MeasureAvailability.Output.self)
            if let shift = output.relieved {
                shifts.append(shift)
                atWork.removeAll { $0 == shift.observer }
            }
            if let observer = output.observer(ofStepOn: result.host), !atWork.contains(observer) {
                atWork.append(observer)
            }
        }
    }

    /// A report on the controller is about every observer; one on a host, about that host.
    static func report(on host: HostName, isAbout observer: HostName) -> Bool {
        host == .controller || host == observer
    }
}

extension StepContext {
    /// The transient unit that measures for this run.
    var availabilityUnit: String { MeasureAvailability.unit(of: String(run.short)) }

    /// Ends the measuring on a host, and returns its count.
    ///
    /// A count that is lost is no reason to stop a run, so it comes back empty, with a note.
    func endMeasuring(on name: HostName, by action: AvailabilityScript) async throws -> AvailabilityCount {
        func lost(_ why: String) -> AvailabilityCount {
            var count = AvailabilityCount.nothing
            count.note = "what \(name) measured of clients is lost: \(why)"
            return count
        }
        guard let host = cluster.host(named: name) else { return lost("it is not in the inventory") }
        if case .couldNotLook(let why) = await freshFacts(readingAhead: []).look(
            at: AvailabilityProbe(cluster),
            on: name
        ) {
            return lost(why.event)
        }
        let result = try await action.run(on: host, in: self)
        guard result.succeeded, let count = AvailabilityCount(result.output.text, at: time.now) else {
            return lost(result.errorOutput.lastLine)
        }
        return count
    }
}
