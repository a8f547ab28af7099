package import ClusterModel
package import RunEngine

/// `certificates.renew`: renews the certificates that kubeadm manages on a master, and restarts its control plane one by one.
///
/// Servers reload a renewed certificate, but clients keep the one they started with. So etcd, API server, controller manager and
/// scheduler are restarted, each verified before the next. If one certificate is due, all are renewed, so that one restart is enough.
/// Source: kubernetes.io "Certificate Management with kubeadm".
package struct RenewCertificates: Step {
    package static let kind = "certificates.renew"
    package static let summary = "Renew a master's certificates, and restart its control plane one by one"
    package static let stepClass = StepClass.guarded
    package var traits: StepTraits { StepTraits(Self.stepClass, isDisruptive: true) }

    package init() {}

    @Parameter("only if a certificate expires within this time") package var within = Duration.days(30)
    @Parameter("only these certificates, by kubeadm's names (default all)") package var names: [String] = []

    package struct Output: Codable, Sendable {
        /// The earliest expiry of the certificates that kubeadm manages on the master.
        package let firstEnd: UTCMoment?
        /// Users' kubeconfigs that still have the old certificate.
        package let copies: [String]
        /// As in `StepNote`: what kubeadm does not renew and expires soon, such as a CA.
        let note: String?

        init(_ outlook: RenewalOutlook, on master: HostName, copies: [String]) {
            firstEnd = outlook.firstEnd
            self.copies = copies
            note = outlook.others.map { "not renewed on \(master): \($0)" }
        }
    }

    private static func certificates(_ host: Host, _ cluster: Cluster) -> HostCertificates {
        HostCertificates(paths: cluster.paths, address: host.clusterAddress)
    }

    package func facts(on target: StepTarget) -> [FactRequest] {
        guard let host = target.host else { return [] }
        return [
            FactRequest(Self.certificates(host, target.cluster), on: host.name),
            FactRequest(ControlPlanePods(paths: target.cluster.paths), on: host.name),
        ]
    }

    package func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        guard let host = target.host, host.has(.master) else {
            return .blocked(OperatorMessage(.invalidInput, "kubeadm renews certificates on masters only"))
        }
        let paths = facts.cluster.paths
        let found = try await facts.read(Self.certificates(host, facts.cluster), on: host.name)
        let outlook = try RenewalOutlook(found, paths, names: names, limit: within)
        guard found.hasOpenSSL else {
            return .blocked(
                OperatorMessage(
                    .refused,
                    "openssl is missing, and the renewal verifies the new certificates with it",
                    state: "Nothing was changed",
                    next: "apt-get install -y openssl, or dnf install -y openssl"
                )
            )
        }
        if let problem = outlook.clockProblem { return .blocked(problem) }
        guard outlook.isDue else {
            if let note = outlook.others { return .warning("\(outlook.summary). Not renewed here: \(note)") }
            return .noop(outlook.summary)
        }
        if let obstacle = outlook.obstacle { return .blocked(obstacle) }
        let pods = try await facts.read(ControlPlanePods(paths: paths), on: host.name)
        if let obstacle = pods.obstacle(in: paths) { return .blocked(obstacle) }
        let wanted = names
        let readers = try await StaticPodReaders.changes(on: host.name, facts)
        return .change(
            [
                PlannedChange(
                    "\(outlook.summary): renew \(wanted.isEmpty ? "all that kubeadm manages" : wanted.joined(separator: ", ")), "
                        + "then restart etcd, API server, controller manager and scheduler, one by one",
                    diff: outlook.remarks.map { "  \($0)" },
                    commands: (wanted.isEmpty ? ["all"] : wanted).map { "kubeadm certs renew \($0)" }
                        + StaticPodRestart.commands(for: StaticPodRestart.components)
                )
            ] + readers + LeaderTest().changes(on: target, facts)
        )
    }

    package func perform(_ context: StepContext) async throws -> Output {
        guard let master = context.target.host else { throw StepFault("certificates are renewed on a master") }
        let paths = context.target.cluster.paths
        let before = try await context.facts.read(Self.certificates(master, context.target.cluster), on: master.name)
        context.progress("renews its certificates")
        let renewal = RenewalScript.renewal(names, in: paths, run: context.run.text)
        try await context.guarded(renewal, part: "renew", deadline: .seconds(120), state: Self.kept(context))
        try await context.restart(StaticPodRestart.components, state: Self.kept(context))
        let now = try await context.freshFacts().read(
            Self.certificates(master, context.target.cluster),
            on: master.name
        )
        if let old = CheckCertificates.stale(in: now).first(where: { $0.process != "kubelet" }) {
            throw OperatorMessage(
                .stepFailed,
                "its certificates were renewed, but \(old.finding)",
                state: "The previous certificates are in /var/lib/rollbook-host/certificates/\(context.run)",
                next: old.remedy
            )
        }
        try await context.guarded(
            RenewalScript.end(of: context.run.text),
            part: "end",
            deadline: .seconds(60),
            state: Self.kept(context)
        )
        let left = (before.copies ?? []).filter { $0 != RenewalOutlook.ownCopy }
        return Output(try RenewalOutlook(now, paths, names: [], limit: within), on: master.name, copies: left)
    }

    private static func kept(_ context: StepContext) -> String {
        "Its previous certificates are in /var/lib/rollbook-host/certificates/\(context.run)"
    }

    package func probe(_ context: StepContext) async throws -> Probe<Output> {
        guard let master = context.target.host else { throw StepFault("certificates are renewed on a master") }
        let paths = context.target.cluster.paths
        let now = try await context.freshFacts().read(
            Self.certificates(master, context.target.cluster),
            on: master.name
        )
        let outlook = try RenewalOutlook(now, paths, names: names, limit: within)
        guard !outlook.isDue else { return .notDone(detail: outlook.summary) }
        return .done(output: Output(outlook, on: master.name, copies: []), detail: outlook.summary)
    }
}
