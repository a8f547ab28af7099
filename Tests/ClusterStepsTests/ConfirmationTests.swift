import ClusterModel
import TestSupport
import Testing

@testable import ClusterSteps

@Suite("The name that confirms a restore or a rebuild")
struct ConfirmationTests {
    private let cluster = Cluster.sample()

    private func refusal(of typed: String) -> OperatorMessage? {
        do { try cluster.requireConfirmed(by: typed, loss: "all is lost", next: "do it again") } catch { return error }
        return nil
    }

    @Test("the cluster's own name is accepted")
    func right() { #expect(refusal(of: cluster.id.text) == nil) }

    @Test("without a name, the refusal gives the command", arguments: ["", "no"])
    func missing(typed: String) throws {
        let message = try #require(refusal(of: typed))
        #expect(message.code == .refused && message.event.hasSuffix("was not typed") && message.next == "do it again")
    }

    @Test("with another name, the refusal first points to the inventory")
    func other() throws {
        let message = try #require(refusal(of: "staging"))
        #expect(message.code == .refused && message.event.contains("you confirmed staging"))
        #expect(message.next?.hasPrefix("if you meant another cluster, name its inventory") == true)
    }
}
