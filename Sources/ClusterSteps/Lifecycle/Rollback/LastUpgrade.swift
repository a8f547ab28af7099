package import ClusterModel
package import RunEngine

/// Finds the last upgrade from the records that `upgrade.remember` left on the masters, so that a new admin machine finds it too.
package enum LastUpgrade {
    /// The id of the upgrade's run, which is also the id of the backup that the run made before its first change.
    ///
    /// The search never goes further back than it must, because rolling back one upgrade too many could lose months of data.
    package static func run(without: [HostName], _ facts: any FactReader) async throws -> String {
        let masters = facts.cluster.hosts(in: .master).filter { !without.contains($0.name) }
        func records(of run: String) async -> [RememberedNode.Value] {
            var found: [RememberedNode.Value] = []
            for master in masters {
                // The plan itself refuses a master that does not answer.
                let look = await facts.look(at: RememberedNode(before: run, facts.cluster.paths), on: master.name)
                if case .seen(let record) = look { found.append(record) }
            }
            return found
        }
        let lists = await records(of: "none")
        let runs = Set(lists.flatMap(\.runs)).sorted()
        let rolledBack = Set(lists.flatMap { $0.rolledBack ?? [] })
        let byID =
            "name the backup with --backup ID; it has the id of the upgrade's run: rollbook runs --runbook rolling-upgrade"
        // A rollback marks the upgrade's run and all later runs, and then leaves its own record.
        if runs.count > 1, rolledBack.contains(runs[runs.count - 2]) {
            throw OperatorMessage.refusal(
                "run \(runs[runs.count - 1]) has already started a rollback of the last upgrade",
                next: byID
            )
        }
        var continued: (run: String, from: KubernetesVersion?)?
        for run in runs.reversed() {
            let found = await records(of: run)
            let versions = Set(found.compactMap(\.apiServer))
            if let continued, versions.min() != continued.from { break }
            // If the API servers had different versions, this run only continued an earlier upgrade.
            guard versions.count == 1 else {
                if !versions.isEmpty { continued = (run, versions.min()) }
                continue
            }
            guard found.flatMap(\.manifests).contains(where: { $0.image != $0.presentImage }) else {
                throw OperatorMessage.refusal(
                    "the last run of an upgrade, \(run), has changed no control plane",
                    next:
                        "if that run is held, rollbook abandon \(run) undoes it without an outage; only a new kubeadm stays installed. "
                        + "To roll back in spite of that, \(byID)"
                )
            }
            return run
        }
        if let continued {
            throw OperatorMessage.refusal(
                "run \(continued.run) continued an upgrade, but the masters have no record of its start",
                next: "install the old packages and manifests by hand, then run etcd-restore with a backup from before"
            )
        }
        throw OperatorMessage.refusal("no master that answers has a record of an upgrade by Rollbook", next: byID)
    }
}
