import ArgumentParser
import ClusterModel
import ClusterSteps
import Manifests
import RunEngine

/// `advise`: warnings about the cluster's design and security; changes nothing.
struct AdviseCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "advise",
        abstract: "Check the cluster's design and security against measured facts; changes nothing.",
        discussion: "Exit code 0: every rule is met or silenced; 13: there is a warning, or a rule was not checked."
    )

    @OptionGroup var cluster: ClusterOptions

    func run() async throws {
        let surroundings = try Surroundings.current()
        let context = try ClusterContext.load(cluster, surroundings)
        let cache = FactCache(cluster: context.cluster, connections: context.connections, parallel: context.parallel)
        let advice = await Advice.read(context.cluster, cache, now: surroundings.time.now)
        await context.connections.close()
        let view = AdviceView(advice, of: context.cluster.id, silences: context.inventory.silences)
        switch cluster.state.format {
        case .text: Terminal.answer(view.text(isVerbose: cluster.state.verbose))
        case .json: try JSONAnswer.print(view.json)
        }
        guard view.exitCode == .done else { throw CommandEnding(code: view.exitCode) }
    }
}
