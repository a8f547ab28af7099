import BackupStore
import ClusterModel
import RunEngine

/// The list of members in a database of etcd, which only a snapshot shows.
enum StoredMemberList {
    /// The faults in the stored member list of the step's host; the snapshot is removed afterwards.
    static func faults(_ context: StepContext) async throws -> [String] {
        let workspace = try context.service(BackupWorkspace.self)
        let scratch = try workspace.store.beginStaging(workspace.newID())
        defer { try? scratch.discard() }
        let name = BackupFileName.snapshot(of: context.target.name)
        let status = try await SaveEtcdSnapshot.fetch(name, into: scratch, workspace.tools, context)
        guard !status.members.isEmpty else { throw OperatorMessage(.stepFailed, "its etcd does not list the members") }
        let stored = try scratch.check(snapshot: name, with: workspace.checker).members ?? []
        guard !stored.isEmpty else { return ["no member is stored"] }
        return differences(stored, status.members)
    }

    /// The differences between a database's member list and the live member list.
    static func differences(_ stored: [StoredMember], _ members: [EtcdMemberEntry]) -> [String] {
        guard !stored.isEmpty else { return [] }
        let lacking = members.filter { member in !stored.contains { $0.id == member.hexID } }
        let others = stored.compactMap { entry -> String? in
            guard let member = members.first(where: { $0.hexID == entry.id }) else {
                return "member \(entry.id) is stored, and was removed"
            }
            return entry.isLearner && !member.isLearner ? "\(member.name) is stored as a learner, and votes" : nil
        }
        return lacking.map { "\($0.name) is not stored" } + others
    }
}
