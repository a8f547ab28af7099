import ClusterModel
import RunEngine

/// `availability.measure`: begins to read and write through the VIP, as clients of the cluster do, until `availability.report`.
///
/// What an upgrade costs is then counted, not promised. Five requests of each kind a second, each over a connection of its own (what
/// kept connections lose, a watch for instance, is not seen): a read of the namespace kube-system, and a write of the ConfigMap
/// `rollbook-availability` there. They come from a transient unit on the host, with the rights of its admin.conf; it ends by itself
/// after twelve hours. Its only traces are the unit, files below `/run`, and that ConfigMap.
struct MeasureAvailability: Step {
    static let kind = "availability.measure"
    static let summary = "Start counting failed reads and writes through the VIP"
    static let stepClass = StepClass.idempotent
    static let reversal = Reversal.undoable
    var traits: StepTraits { StepTraits(Self.stepClass, Self.reversal, changesHost: false) }

    struct Output: Codable, Sendable {
        /// Of the transient unit.
        let unit: String
    }

    func facts(on target: StepTarget) -> [FactRequest] {
        [FactRequest(AvailabilityProbe(target.cluster), on: target.name)]
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        guard let vip = target.cluster.vip else { return .noop("the inventory names no VIP to measure through") }
        let found = try await facts.read(AvailabilityProbe(target.cluster), on: target.name)
        if let missing = found.missing { return .warning("cannot be measured: \(missing)") }
        return .change([
            PlannedChange(
                "read and write through \(vip):\(target.cluster.loadBalancerPort) five times a second, and count what fails",
                commands: ["systemd-run --unit=\(Self.unit(of: "RUN")) …"]
            )
        ])
    }

    func perform(_ context: StepContext) async throws -> Output {
        let unit = Self.unit(of: String(context.run.short))
        let result = try await AvailabilityScript.run(.start, unit, in: context)
        guard result.exitCode == 0 else {
            throw OperatorMessage(.stepFailed, result.errorOutput.lastLine)
        }
        return Output(unit: unit)
    }

    static func unit(of run: String) -> String { "rollbook-availability-\(run)" }

    func probe(_ context: StepContext) async throws -> Probe<Output> {
        let unit = Self.unit(of: String(context.run.short))
        let result = try await AvailabilityScript.run(.look, unit, in: context)
        guard result.exitCode == 0 else { return .notDone(detail: "nothing measures") }
        return .done(output: Output(unit: unit), detail: "\(unit) measures")
    }

    func undo(_ output: Output, _ context: StepContext) async throws {
        _ = try await AvailabilityScript.run(.stop, output.unit, in: context)
    }
}
