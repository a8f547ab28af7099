import ClusterModel
import RunEngine

/// `preflight.inotify`: root has inotify instances left.
///
/// The kubelet, the container runtime and many pods run as root and share one limit, 128 by default. At the limit, a new instance fails
/// with "too many open files", and a restarted kubelet does not come back.
struct CheckInotify: PreflightCheck {
    static let name = "inotify"
    static let title = "File watches"
    static let summary = "Root has inotify instances left for the kubelet and new pods"

    func facts(on target: StepTarget) -> [FactRequest] { [FactRequest(InotifyLimits(), on: target.name)] }

    func assess(_ facts: any FactReader, on host: Host) async throws -> Assessment {
        let found = try await facts.read(InotifyLimits(), on: host.name)
        guard let limit = found.limit else { return .warn("fs.inotify.max_user_instances cannot be read") }
        guard found.used > limit - limit / 5 else { return .ok("at most 80 % of \(limit) instances in use") }
        let file = "/etc/sysctl.d/90-inotify.conf"
        // Only a warning: an instance that several processes share is counted for each of them.
        return .warn(
            "about \(found.used) of \(limit) inotify instances are in use",
            remedy: "echo fs.inotify.max_user_instances=\(max(8192, 2 * Int(limit))) >>\(file); sysctl -p \(file)"
        )
    }
}

/// How many inotify instances root may have, and has.
struct InotifyLimits: Fact {
    static let name = "host.inotify"

    struct Value: Codable, Hashable {
        let limit: UInt32?
        let used: UInt32
    }

    var command: RemoteCommand { RemoteCommand(Script.inotifyLimits) }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        let output = try SectionedOutput(complete: answer)
        guard let used = UInt32(try output.line("used")) else { throw IncompleteAnswer(section: "used") }
        return Value(limit: UInt32(try output.line("limit")), used: used)
    }

    func bound(_ value: Value) -> JSONValue? { nil }
}
