import ClusterModel
import Testing

@testable import ClusterSteps

@Suite("Whether a member joins etcd as a voter")
struct JoiningVoterTests {
    @Test(
        "only with external etcd, and only where quorum needs no more members for it",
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
        #expect(AddEtcdMember.joinsAsVoter(view, in: .external) == joinsAsVoter)
        #expect(!AddEtcdMember.joinsAsVoter(view, in: .stacked))
    }
}
