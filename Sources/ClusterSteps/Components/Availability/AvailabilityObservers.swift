import ClusterModel
import RunEngine

/// The masters that measure for a run, and the counts of earlier observers, as far as no `availability.report` has covered them.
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

    /// A report on the admin machine covers every observer; a report on a host covers only that host.
    static func report(on host: HostName, isAbout observer: HostName) -> Bool {
        host == .controller || host == observer
    }
}

extension StepContext {
    /// The transient unit that measures for this run.
    var availabilityUnit: String { MeasureAvailability.unit(of: String(run.short)) }

    /// Stops the measurement on a host, and returns its count.
    ///
    /// A lost count must not stop a run, so the result is then an empty count with a note.
    func endMeasuring(on name: HostName, by action: AvailabilityScript) async throws -> AvailabilityCount {
        func lost(_ why: String) -> AvailabilityCount {
            var count = AvailabilityCount.nothing
            count.note = "the availability measurement of \(name) is lost: \(why)"
            return count
        }
        guard let host = cluster.host(named: name) else { return lost("it is not in the inventory") }
        // After one refused connection the count would be lost, and the measurement would go on until its limit.
        var look = await freshFacts(readingAhead: []).look(at: AvailabilityProbe(cluster), on: name)
        if case .couldNotLook = look {
            try await time.sleep(for: .seconds(2))
            look = await freshFacts(readingAhead: []).look(at: AvailabilityProbe(cluster), on: name)
        }
        if case .couldNotLook(let why) = look { return lost(why.event) }
        let result = try await action.run(on: host, in: self)
        guard result.succeeded, let count = AvailabilityCount(result.output.text, at: time.now) else {
            return lost(result.errorOutput.lastLine)
        }
        return count
    }
}
