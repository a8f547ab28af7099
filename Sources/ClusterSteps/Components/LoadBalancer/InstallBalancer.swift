import ClusterModel
import RunEngine

/// `loadBalancer.install`: installs what a load balancer lacks; a load balancer that has nginx keeps nginx.
struct InstallBalancer: RepeatableStep {
    static let kind = "loadBalancer.install"
    static let summary = "Install HAProxy and keepalived on a load balancer that has no equivalent"
    static let stepClass = StepClass.guarded

    func facts(on target: StepTarget) -> [FactRequest] {
        [FactRequest(LoadBalancerState(target.cluster.paths), on: target.name)]
    }

    private func needed(_ state: LoadBalancerState.Value, _ target: StepTarget) throws -> [LoadBalancerState.Program] {
        try ([state.proxy] + (target.cluster.vip == nil ? [] : [.keepalived])).filter {
            state.substitute(for: $0, on: try target.requiredHost) == nil
        }
    }

    /// SELinux lets HAProxy use the ports of web servers only.
    ///
    /// Source: rhcs.te of Fedora's selinux-policy.
    private func needsSELinuxSwitch(_ facts: any FactReader, on target: StepTarget) async throws -> Bool {
        guard try needed(await facts.balancer(on: target.name), target).contains(.haproxy) else { return false }
        let security = try await UnboundFacts(facts).read(HostSecurity(of: target.requiredHost), on: target.name)
        return security.haproxyMayConnect == false
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let state = try await facts.balancer(on: target.name)
        let missing = try needed(state, target).filter { state[$0]?.isInstalled != true }.map(\.rawValue)
        var changes = missing.isEmpty ? [] : [PlannedChange("install \(missing.listed)")]
        if try await needsSELinuxSwitch(facts, on: target) {
            changes.append(
                PlannedChange(
                    "allow HAProxy to use any TCP port in SELinux, also after a reboot",
                    commands: ["setsebool -P haproxy_connect_any 1"]
                )
            )
        }
        return changes.isEmpty ? .noop("nothing is missing") : .change(changes)
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        let programs = try needed(await context.facts.balancer(on: context.target.name), context.target).map(\.rawValue)
        try await context.guarded(
            RemoteCommand(Script.installPrograms, programs + ["curl"]),
            deadline: PackageManager.timeout
        )
        if try await needsSELinuxSwitch(context.facts, on: context.target) {
            try await context.output(of: RemoteCommand(Script.letHaproxyConnect), deadline: .minutes(5))
            guard try await !needsSELinuxSwitch(context.freshFacts(), on: context.target) else {
                throw OperatorMessage(
                    .stepFailed,
                    "SELinux still has haproxy_connect_any off",
                    next: "on \(context.target.name): setsebool -P haproxy_connect_any 1"
                ).continued(by: .resume(when: "afterwards"))
            }
        }
        return StepNote()
    }
}
