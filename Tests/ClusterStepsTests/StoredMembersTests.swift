import BackupStore
import ClusterModel
import RunEngine
import Testing

@testable import ClusterSteps

@Suite("Members as etcd stores them")
struct StoredMembersTests {
    private static let members = (1...3).map { number in
        EtcdMemberEntry(
            id: UInt64(0xa0 + number),
            name: "master\(number)",
            peerURLs: [],
            clientURLs: [],
            isLearner: false
        )
    }

    @Test(
        "a voter stored as a learner, a member that was removed, and one that is missing are told",
        arguments: [
            ("a1 a2 a3", []), ("", []),
            ("a1 a2- a3-", ["master2 is stored as a learner, and votes", "master3 is stored as a learner, and votes"]),
            ("a1 a2 a3 a9", ["member a9 is stored, and was removed"]), ("a1 a2", ["master3 is not stored"]),
        ]
    )
    func differences(stored: String, expected: [String]) {
        let stored = stored.split(separator: " ").map {
            StoredMember(id: String($0.prefix(2)), isLearner: $0.hasSuffix("-"))
        }
        #expect(StoredMemberList.differences(stored, Self.members) == expected)
    }

    @Test(
        "before the backup nothing is known yet, and where etcd stays 3.5 nothing is looked for",
        arguments: [33, 34]
    )
    func beforeTheBackup(minor: Int) async throws {
        let gate = try #require(
            try await KubernetesTrial().gate("etcd.stored-members", ["version": .string("1.\(minor).1")])
        )
        #expect(gate.closed == nil)
        #expect(gate.detail?.hasPrefix(minor == 34 ? "to be checked in the" : "this upgrade does not") == true)
    }
}
