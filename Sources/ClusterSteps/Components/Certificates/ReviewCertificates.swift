import ClusterModel
import RunEngine

/// `certificates.review`: lists the certificates of a worker or a load balancer that expire soon; their issuers must renew them.
struct ReviewCertificates: RepeatableStep {
    static let kind = "certificates.review"
    static let summary = "List the certificates of a kubelet or a load balancer that expire soon"
    static let stepClass = StepClass.read

    func facts(on target: StepTarget) -> [FactRequest] { CheckCertificates().facts(on: target) }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        switch try? await CheckCertificates().assess(facts, on: target.requiredHost) {
        case .ok(let finding): .noop(finding)
        case .warn(let finding, let remedy), .fail(let finding, let remedy): .warning(finding, next: remedy)
        default:
            .warning(
                "its certificates cannot be read",
                next: "rollbook plan preflight --only certificates --on \(target.name)"
            )
        }
    }

    func perform(_ context: StepContext) async throws -> StepNote { StepNote() }
}
