import BackupStore
import ClusterModel
import RunEngine

/// `programs.keep`: keeps the cluster's own etcd, kube-apiserver and kubectl beside its backups, once for each version.
///
/// Restores and restore tests then need no installed tools and no host. A failed copy is only a note: the backup is still complete.
struct KeepPrograms: Step {
    static let kind = "programs.keep"
    static let summary = "Keep the cluster's etcd, kube-apiserver and kubectl beside the backups"
    static let stepClass = StepClass.idempotent
    /// The step only copies, and changes nothing that runs on any host.
    var traits: StepTraits { StepTraits(Self.stepClass, changesHost: false) }

    struct Output: Codable, Sendable {
        /// For the manifest.
        let programs: [String]
        /// For the run's summary, as in `StepNote`.
        let note: String?
    }

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        .change([
            PlannedChange(
                "keep the cluster's etcd, kube-apiserver and kubectl beside the backups, if their versions are new"
            )
        ])
    }

    func perform(_ context: StepContext) async throws -> Output {
        // Do not wait again for a host that delivered no archive.
        let answered = try context.backupOutputs(of: CollectFiles.self).map(\.host)
        let hosts = context.cluster.hosts.filter { answered.contains($0.name) && ($0.has(.master) || $0.has(.etcd)) }
        let fact = HostPrograms(paths: context.cluster.paths)
        let facts = await context.freshFacts(readingAhead: hosts.map { FactRequest(fact, on: $0.name) })
        let offers = await ProgramOffer.all(of: hosts, facts)

        var kept: [String: KeptPrograms] = [:]
        var problems: [String: String] = [:]
        var warnings: Set<String> = []
        for offer in offers where kept[offer.name] == nil {
            do {
                let outcome = try await offer.keep(context)
                kept[offer.name] = outcome.kept
                problems[offer.name] = nil
                if let remark = outcome.remark { warnings.insert(remark) }
            } catch {
                try Task.checkCancellation()
                let why = (error as? any OperatorMessageConvertible)?.operatorMessage.event ?? "\(error)"
                problems[offer.name] = "\(offer.name) was not kept: \(why)"
            }
        }
        let notes = problems.values.sorted() + warnings.sorted() + (await lacks(besides: offers, on: hosts, facts))
        return Output(
            programs: kept.values.map(\.name).sorted(),
            note: notes.isEmpty ? nil : notes.joined(separator: "; ")
        )
    }

    private func lacks(besides offers: [ProgramOffer], on hosts: [Host], _ facts: any FactReader) async -> [String] {
        var absent = ProgramKit.allCases.filter { kit in !offers.contains { $0.kit == kit } }
        var notes: [String] = []
        for host in hosts where absent.contains(.etcd) {
            let look = await facts.look(at: HostPrograms(paths: facts.cluster.paths), on: host.name)
            guard case .seen(let found) = look, let version = found.withoutEtcdutl else { continue }
            absent.removeAll { $0 == .etcd }
            notes.append(
                "the cluster's etcd \(version) comes without etcdutl: a restore needs that release of etcd in this machine's PATH"
            )
        }
        return notes + (absent.isEmpty ? [] : ["no host has \(absent.map(\.rawValue).listed) to keep"])
    }

    func probe(_ context: StepContext) async throws -> Probe<Output> {
        .notDone(detail: "binaries that are already stored are not copied again")
    }
}
