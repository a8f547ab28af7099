package import ClusterModel
package import RunEngine

/// `availability.report`: stops the measurement of `availability.measure`, and reports the failures that clients of the VIP saw.
///
/// On the admin machine, the step covers all masters that measured; on a host, it covers only that host.
package struct ReportAvailability: Step {
    package static let kind = "availability.report"
    package static let summary = "Report which reads and writes through the VIP failed, and the longest gap"
    package static let stepClass = StepClass.idempotent
    package var traits: StepTraits { StepTraits(Self.stepClass, changesHost: false) }

    package init() {}

    package typealias Output = AvailabilityCount

    package func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        guard target.cluster.front != nil else { return .noop("the inventory names no VIP to measure through") }
        return .change([PlannedChange("stop counting, and report the failed requests")])
    }

    package func perform(_ context: StepContext) async throws -> Output {
        let observers = try AvailabilityObservers(context)
        func isOwn(_ observer: HostName) -> Bool {
            AvailabilityObservers.report(on: context.target.name, isAbout: observer)
        }

        var last: [AvailabilityCount] = []
        for observer in observers.atWork where isOwn(observer) {
            last.append(try await context.endMeasuring(on: observer, by: .report))
        }
        let earlier = observers.shifts.filter { isOwn($0.observer) }.map(\.count)
        var total = (earlier + last).reduce(AvailabilityCount.nothing) { $0.adding($1) }
        total.failures = FailedRequests.folded(last.flatMap { $0.failures ?? [] })
        let notes = last.compactMap(\.note)
        total.note = notes.isEmpty ? nil : notes.joined(separator: "; ")
        context.progress(total.text)
        return total
    }

    package func probe(_ context: StepContext) async throws -> Probe<Output> {
        .notDone(detail: "the count is read again")
    }
}
