import ClusterModel
import TestSupport
import Testing

@testable import ClusterSteps

@Suite("Whether a member joins etcd as a voter")
struct JoiningVoterTests {
    @Test(
        "only where API servers share the members, and only where quorum needs no more members for it",
        arguments: [
            ("Lv", true), ("Lvvv", true),
            ("L", false), ("Lvv", false), ("Lvvx", false),
        ]
    )
    func voter(others: String, joinsAsVoter: Bool) {
        let view = EtcdSurvivors(
            health: Members.health(others) { _ in },
            entry: nil,
            name: "new",
            peerURL: "https://n:2380"
        )
        var stacked = Cluster.sample()
        #expect(AddEtcdMember.joinsAsVoter(view, in: stacked.withTopology(.external)) == joinsAsVoter)
        #expect(!AddEtcdMember.joinsAsVoter(view, in: stacked))
        stacked.isEtcdShared = true
        #expect(AddEtcdMember.joinsAsVoter(view, in: stacked) == joinsAsVoter)
    }
}
