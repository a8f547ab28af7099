import ClusterModel
@testable import ClusterSteps
import Foundation
import Manifests
import RunEngine
import ShippedRunbooks
import Synchronization
import TestSupport
import Testing

/// A shipped runbook on a cluster of some shape, on a controller that has a backup of the night before.
struct ShippedRunbookCase: Hashable, CustomTestStringConvertible {
    let runbook: String
    let masters: Int

    var testDescription: String { "\(runbook), \(masters) masters" }

    /// These do their work with openssl, kubeadm, systemd and a real API server, which simulated hosts lack.
    ///
    /// So they have a recorded plan, but no
    /// crash matrix; LabTests runs them on real hosts.
    static let unsimulated: Set = [
        "ca-rotate", "ca-rotate-finish", "certificates-install", "certificates-recover", "certificates-request",
        "cluster-create", "control-plane-rebuild", "etcd-ca-rotate", "etcd-endpoints", "etcd-host-replace",
        "etcd-upgrade",
        "objects-restore",
        "control-plane-settings", "encryption-rotate", "failover-drill", "firewall-open", "host-maintenance",
        "master-replace",
        "node-join", "node-remove", "runtime-upgrade", "upgrade-rehearsal", "upgrade-rollback",
    ]

    /// A runbook that needs another member of etcd, or goes from one to the next, is only for three masters.
    static func all(masters: Int) -> [ShippedRunbookCase] {
        Set(ShippedRunbooks.all.keys).subtracting(unsimulated).sorted()
            .filter {
                masters > 1 || !["etcd-member-", "etcd-save-", "restore-rehearsal"].contains(where: $0.hasPrefix)
            }
            .map { ShippedRunbookCase(runbook: $0, masters: masters) }
    }

    /// What the runbook has to be told, on a cluster whose second etcd host has this name.
    static func inputs(
        of runbook: String,
        member: String,
        confirm: String = "typed-at-the-run"
    ) -> [String: String] {
        switch runbook {
        // The recorded ones are good for a year.
        case "certificates-renew": ["within": "370d"]
        case "etcd-member-remove", "etcd-save-member": ["member": member]
        case "etcd-host-replace": ["host": member]
        case "etcd-member-replace": ["member": member, "reason": "bad-disk"]
        case "load-balancers-configure": ["overwrite": "true"]
        case "preflight": ["fix": "true"]
        case "etcd-restore", "upgrade-rollback": ["backup": CannedRestore.id, "confirm": confirm]
        case "etcd-upgrade": ["version": "3.5.30"]
        case "runtime-upgrade": ["version": "2.1", "skipReleases": "true"]
        case "restore-rehearsal": ["backup": CannedRestore.id]
        case "rolling-upgrade", "upgrade-rehearsal": ["version": UpgradeScene.wanted]
        default: [:]
        }
    }

    /// Every shipped runbook, for those that include one.
    static let library = ShippedRunbooks.all.reduce(into: [String: Runbook]()) { library, shipped in
        library[shipped.key] = try? RunbookLoader.load(
            shipped.value,
            path: "\(shipped.key).yaml",
            catalogue: StepRegistry.shipped
        )
    }

    private var isUpgrade: Bool { runbook == "rolling-upgrade" }

    var cluster: Cluster {
        ShippedWorld.cluster(
            masters: masters,
            workers: isUpgrade ? 2 : 0,
            loadBalancers: runbook == "load-balancers-configure" ? 2 : 1
        )
    }

    /// A world as the runbook is for.
    func world(_ cluster: Cluster, on image: [String: Data] = [:]) throws -> ShippedWorld {
        let world = try ShippedWorld(cluster, on: image, upgrades: isUpgrade)
        if runbook == "etcd-member-remove" { world.lose("master2") }
        if runbook == "etcd-restore" { world.etcd.change { $0.mayStop = true } }
        return world
    }

    /// The runbook's matrix, and its undisturbed run; made once in a process.
    func prepared() async throws -> Prepared {
        let task = Self.known.withLock { known in
            if let task = known[self] { return task }
            let task = Task { try await prepare() }
            known[self] = task
            return task
        }
        return try await task.value
    }

    typealias Prepared = (matrix: CrashMatrix, whole: CrashMatrix.Undisturbed)

    private static let known = Mutex<[ShippedRunbookCase: Task<Prepared, any Error>]>([:])

    private func prepare() async throws -> Prepared {
        let cluster = cluster
        let image = try await lastNight(cluster)
        let matrix = CrashMatrix(try await plan(in: try world(cluster, on: image)), isOwned: true) {
            try world(cluster, on: image)
        }
        return (matrix, try await matrix.undisturbed())
    }

    func plan(
        in world: ShippedWorld,
        without: [String] = [],
        with inputs: [String: String] = [:]
    ) async throws -> Plan {
        let text = ShippedRunbooks.all[runbook] ?? []
        let loaded = try RunbookLoader.load(text, path: "\(runbook).yaml", catalogue: StepRegistry.shipped)
        return try await world.trial.plan(
            loaded,
            inputs: Self.inputs(of: runbook, member: "master2", confirm: world.trial.cluster.id.text)
                .merging(inputs) { $1 },
            without: without,
            views: ShippedWorld.views
        )
    }

    /// What a nightly backup leaves on the controller.
    func lastNight(_ cluster: Cluster) async throws -> [String: Data] {
        let world = try ShippedWorld(cluster, at: UTCMoment(seconds: ShippedWorld.today.seconds - 86400))
        let plan = try await ShippedRunbookCase(runbook: "nightly-backup", masters: masters).plan(in: world)
        let ending = try await world.trial.execute(
            plan,
            on: try world.trial.foldJournal(for: plan),
            services: try world.services()
        )
        guard ending.exitCode == .done else { throw OperatorMessage(.fault, "\(ending.problems)") }
        return try world.disk.image()
    }
}
