import ClusterModel
import RunEngine

/// What a node had before a run, according to the record of `upgrade.remember`, and what differs now.
struct RememberedNode: ChangingFact {
    static let name = "node.remembered"
    let command: RemoteCommand

    init(before run: String, _ paths: ClusterPaths) {
        command = RemoteCommand(Script.rememberedNode, [paths.kubernetes, run])
    }

    struct Manifest: Codable, Sendable, Hashable {
        let component: String
        let differs: Bool
        let image: String
        /// Nil if the master has no such manifest now.
        let presentImage: String?
    }

    struct Value: Codable, Sendable, Hashable {
        /// All runs that the node has a record of, oldest first.
        let runs: [String]
        /// Empty if the node has no record of this run.
        let packages: [String: KubernetesVersion]
        /// The kubelet's files that differ from the record.
        let files: [String]
        let manifests: [Manifest]
        /// The runs that a rollback has marked; nil for none.
        var rolledBack: [String]?

        var apiServer: KubernetesVersion? {
            manifests.first { $0.component == "kube-apiserver" }.flatMap { KubernetesVersion(in: $0.image) }
        }
    }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        let output = try SectionedOutput(complete: answer)
        var packages: [String: KubernetesVersion] = [:]
        for row in try output.rows("packages") where row.count == 2 { packages[row[0]] = KubernetesVersion(row[1]) }
        return Value(
            runs: try output.lines("runs"),
            packages: packages,
            files: try output.lines("files"),
            manifests: try output.rows("manifests").filter { $0.count >= 3 }.map { row in
                Manifest(
                    component: row[0],
                    differs: row[1] != "same",
                    image: row[2],
                    presentImage: row.dropFirst(3).first
                )
            },
            rolledBack: (try? output.lines("rolled-back")).flatMap { $0.isEmpty ? nil : $0 }
        )
    }
}

extension FactReader {
    /// The version that all masters had before that run.
    ///
    /// - Throws: a refusal unless each master has a record of the run, and all masters had the same version.
    func controlPlaneVersion(before run: String, for target: StepTarget) async throws -> KubernetesVersion {
        var records: [(master: HostName, value: RememberedNode.Value)] = []
        for master in target.present(cluster.hosts(in: .master)) {
            records.append((master.name, try await read(RememberedNode(before: run, cluster.paths), on: master.name)))
        }
        let versions = records.compactMap(\.value.apiServer)
        if let (master, record) = records.first(where: { $0.value.apiServer == nil }) {
            let others = record.runs.isEmpty ? "" : "; there are records of \(record.runs.suffix(5).listed)"
            throw OperatorMessage.refusal(
                "\(master) has no record of what it ran when backup \(run) was made",
                next: versions.isEmpty
                    ? "name the backup of a rolling-upgrade, which has that run's id\(others)"
                    : "it was left out, or has joined since: switch it off, and add --powered-off \(master)"
            )
        }
        guard let version = versions.first, versions.uniqued.count == 1 else {
            throw OperatorMessage.refusal(
                "backup \(run) was made in the middle of an upgrade: the API servers were \(versions.map(\.description).listed)",
                next: "name the backup of the run that began that upgrade: rollbook runs"
            )
        }
        return version
    }
}
