import BackupStore
import ClusterModel
import RunEngine

/// `rebuild.master`: gives a prepared host the files of a lost master, and its own certificates from the old CAs.
///
/// The step restores the files instead of using kubeadm's configuration, because only the files have the manual changes. etcd and
/// the control plane stay parked, so that the steps of `etcd-restore` can do the rest.
struct RebuildMaster: RepeatableStep {
    static let kind = "rebuild.master"
    static let summary = "Give an empty master the files of a lost master, and new certificates"
    static let stepClass = StepClass.idempotent
    static let reversal = Reversal.irreversible(
        reason: "the host is no longer empty; resume the run, or reinstall the host"
    )

    @Parameter("the backup's id") var backup: String
    @Parameter("the age identity file on the admin machine, for an encrypted backup") var identity = ""

    private func files(
        for succession: LostControlPlane.Succession,
        in plane: LostControlPlane,
        _ facts: any FactReader
    ) async throws -> RebuiltFiles {
        let packages = try await UnboundFacts(facts).read(KubernetesPackages(), on: succession.host.name)
        return RebuiltFiles(for: succession, in: plane, paths: facts.cluster.paths).adapted(to: packages.manager)
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        let plane = try await LostControlPlane(backup: backup, identity: identity, facts, target)
        let succession = try plane.succession(of: target.name)
        let files = try await files(for: succession, in: plane, facts)
        let needs = RebuildNeeds(of: succession.old, paths: facts.cluster.paths)
        try await needs.require(on: target.name, facts)
        let ofEtcd = succession.old.etcdUnit?.namedFiles ?? []
        let replacing = (files.withExtraFlags + files.own.filter { ofEtcd.contains($0.path) }).map(\.path)
        let moved = succession.isUnchanged ? "" : ", as \(succession.node) at \(succession.host.clusterAddress)"
        return .change([
            PlannedChange(
                "write \(files.own.count) files of \(succession.old.host)\(moved): CAs and keys, kubeconfigs, manifests, the kubelet's settings",
                diff: replacing.map { "  among them, in place of the host's own: \($0)" }
                    + files.optionalPaths.map { "  and if the host has none: \($0)" }
                    + (succession.old.etcdUnit?.unit.paths ?? []).map {
                        "  and etcd's unit, which stays stopped: \($0)"
                    }
                    + files.leftOut.map { "- too large, so not written: \($0)" }
                    + needs.lines(isSameHost: succession.isUnchanged)
            ),
            PlannedChange(
                "issue its certificates again, start its kubelet, and check that it stays up",
                commands: ["kubeadm certs renew", "systemctl restart kubelet"]
            ),
        ])
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        let paths = context.cluster.paths
        let plane = try await LostControlPlane(backup: backup, identity: identity, context.facts, context.target)
        let succession = try plane.succession(of: context.target.name)
        let files = try await files(for: succession, in: plane, context.facts)
        try await context.freshFacts().leftovers(on: context.target.name).requireEmpty(besides: context.run)

        try await context.claim("\(context.attempt)")
        try await context.output(
            of: RemoteCommand(Script.rebuildFiles, ["keep"]),
            input: RebuiltFiles.packed(folders: files.privateFolders) + RebuiltFiles.packed(files.others)
        )
        try await context.output(
            of: RemoteCommand(Script.rebuildFiles, ["replace"]),
            input: RebuiltFiles.packed(files.own)
        )
        let needs = RebuildNeeds(of: succession.old, paths: paths)
        if !needs.scriptValues.isEmpty {
            try await context.output(
                of: RemoteCommand(Script.rebuildNeeds, [RebuildNeeds.sysctlFile] + needs.scriptValues)
            )
        }
        try await succession.old.etcdUnit?.installUnit(context)
        context.progress("issues certificates")
        let values = [
            try await configuration(for: succession, in: plane, context), succession.isUnchanged ? "same" : "moved",
            succession.old.etcdPod == nil ? "" : "etcd/ca",
        ]
        try await context.output(of: paths.command(Script.rebuildCertificates, values), deadline: .minutes(10))
        let dataOfPod = succession.old.etcdPod.map { pod in
            let inner = pod.flags["data-dir"]?.last ?? paths.etcdData
            return pod.hostPath(of: inner) ?? inner
        }
        try await context.output(of: RemoteCommand(Script.rebuildKubelet, [paths.kubernetes, dataOfPod ?? ""]))
        try await context.claim("\(context.attempt) done")
        return StepNote(needs.asksForCertificate ? RebuildNeeds.approval : nil)
    }

    /// The API server's certificate keeps all names of the old certificate, except the names of lost masters.
    private func configuration(
        for succession: LostControlPlane.Succession,
        in plane: LostControlPlane,
        _ context: StepContext
    ) async throws -> String {
        let (host, facts) = (succession.host, context.freshFacts())
        let found = try await facts.read(IssuingMaster(context.cluster.paths), on: host.name)
        let flags = succession.old.apiServer.flags
        // The fact cannot read these values from the manifests while they are parked.
        let known = IssuingMaster.Value(
            kubeadm: found.kubeadm,
            node: succession.node,
            address: host.clusterAddress,
            port: flags["secure-port"]?.last ?? "",
            endpoint: plane.endpoint,
            services: flags["service-cluster-ip-range"]?.last ?? "10.96.0.0/12",
            domain: found.domain.isEmpty ? "cluster.local" : found.domain,
            etcd: [],
            authority: found.authority,
            leaf: found.leaf
        )
        let gone = plane.members.flatMap { [$0.node, $0.address] }
        let names = try await facts.certificates(on: host.name).names.filter { !gone.contains($0) }
        return try KubeadmIssuer(on: host, in: context.cluster, known).configuration(apiNames: names)
    }
}
