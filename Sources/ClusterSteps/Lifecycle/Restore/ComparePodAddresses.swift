import BackupStore
import ClusterModel
import RunEngine

/// `restore.pod-addresses`: names the nodes whose pods have other addresses than the restored cluster believes.
///
/// Calico keeps its leases in the cluster, so a restore forgets the addresses that pods have got since the backup, and two pods can
/// end up with one address (calico#4374). The step only reports, because deleting a pod is the operator's decision.
struct ComparePodAddresses: RepeatableStep {
    static let kind = "restore.pod-addresses"
    static let summary = "Compare the real addresses of pods with those that the restored cluster has"
    static let stepClass = StepClass.read

    @Parameter("the backup's id") var backup: String

    /// The kubelets report the status of their pods every 10 s.
    private static let timeout = Duration.seconds(45)
    /// More lines would not fit into a record of the journal.
    private static let mostDetails = 200

    func decide(_ facts: any FactReader, on target: StepTarget) async throws -> Decision {
        .change([
            PlannedChange("compare the addresses of all pods with the API, and name the nodes to repair (reads only)")
        ])
    }

    func perform(_ context: StepContext) async throws -> StepNote {
        var note = StepNote()
        var nodes = context.target.present(context.cluster.nodes)
        var unread: [HostName] = []
        try await context.linger(upTo: Self.timeout) {
            let facts = await context.freshFacts(readingAhead: nodes.map { FactRequest(PodNetworks(), on: $0.name) })
            let reading = await SharedReading(facts, of: nodes) { _ in PodNetworks() }
            // A node that does not answer is waited for only once.
            unread += reading.silent
            nodes = reading.known.map(\.host)
            do {
                let comparison = try await compare(reading, facts, context)
                note = StepNote(comparison.note)
                note.details = comparison.findings.isEmpty ? nil : Array(comparison.details.prefix(Self.mostDetails))
                return comparison.findings.contains(where: \.mayPass) ? "kubelets still report addresses" : nil
            } catch {
                try Task.checkCancellation()
                let message = (error as? FactFailure)?.message ?? (error as? OperatorMessage)
                note = StepNote("the addresses of pods were not compared: \(message?.event ?? "\(error)")")
                return note.note
            }
        }
        guard !unread.isEmpty else { return note }
        let ofUnread = "the addresses of pods on \(unread.map(\.text).listed) could not be read"
        note.note = [note.note, ofUnread].compactMap(\.self).joined(separator: "; ")
        return note
    }

    private func compare(
        _ reading: SharedReading<PodNetworks.Value>,
        _ facts: any FactReader,
        _ context: StepContext
    ) async throws -> PodAddressComparison {
        let outlook = try context.service((any RestoreOutlook).self)
        let taken = try outlook.backup(backup).manifest.started
        // Networks that are younger than the first restored API server have their leases from the restored data.
        let ofServers = reading.known.filter { $0.host.has(.master) }.compactMap(\.value.apiServerSeconds).max()
        let ofRun = outlook.age(of: try BackupID(context.run).moment)
        let (ofRestore, ofBackup) = (min(ofRun, ofServers.map { .seconds($0) } ?? ofRun), outlook.age(of: taken))
        let api = try await KubernetesAPI.chosen(facts)
        return PodAddressComparison(
            reading.known.map { ($0.host.name, $0.value) },
            recorded: try await facts.read(RecordedPodAddresses(api), on: api.master.name),
            backup: taken,
            forgotten: min(ofRestore, ofBackup)..<ofBackup
        )
    }
}
