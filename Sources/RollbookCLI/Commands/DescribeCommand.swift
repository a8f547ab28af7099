import ArgumentParser
import ClusterModel
import ClusterSteps
import RunEngine

/// `describe`: how the cluster is built, and which runbooks that rules out; changes nothing.
struct DescribeCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "describe",
        abstract: "Show how the cluster is built, and which runbooks do not fit it; changes nothing.",
        discussion: "Exit code 0: all hosts that were asked have answered; 13: some have not."
    )

    @OptionGroup var cluster: ClusterOptions

    func run() async throws {
        let surroundings = try Surroundings.current()
        let context = try ClusterContext.load(cluster, surroundings)
        let cache = FactCache(cluster: context.cluster, connections: context.connections, parallel: context.parallel)
        let (layout, unread) = await ClusterLayout.described(context.cluster, cache)
        await context.connections.close()
        if let alarm = unread.first(where: { $0.code == .security }) { throw alarm }
        guard layout.isKnown else {
            throw unread.first
                ?? OperatorMessage(
                    .refused,
                    "no master of the inventory has a control plane",
                    next:
                        "check the inventory. cluster-create makes a new cluster, and control-plane-rebuild a lost one"
                )
        }
        let view = LayoutView(layout, unread: unread, needs: try RunbookNeeds.shipped())
        switch cluster.state.format {
        case .text: Terminal.answer(view.text)
        case .json: try JSONAnswer.print(view.json)
        }
        guard unread.isEmpty else { throw CommandEnding(code: .partial) }
    }
}
