import ArgumentParser
import ClusterModel
import ClusterSteps
import LocalFiles
import Manifests
import RunEngine
import SystemPackage

/// `health`: whether the cluster works, what it can lose, and what is down or wrong; changes nothing.
struct HealthCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "health",
        abstract: "Show whether the cluster works, what is down or wrong, and what else can fail; changes nothing.",
        discussion:
            "Exit code 0: everything is healthy; 13: it serves, but something is down or wrong; 4: it does not serve."
    )

    enum Format: String, AnswerFormat {
        case text, json, prometheus

        static let names = "text, json or prometheus"
    }

    @OptionGroup var cluster: ClusterOptionsWith<Format>
    @Flag(help: "One row for each inventory of the folder.") var all = false
    @Option(help: ArgumentHelp("With --format prometheus: replace this file instead of printing.", valueName: "file"))
    var output: String?

    func validate() throws {
        guard output == nil || cluster.state.format == .prometheus else {
            throw ValidationError("--output needs --format prometheus")
        }
    }

    func run() async throws {
        let surroundings = try Surroundings.current()
        let code = all ? try await reportAll(surroundings) : try await reportOne(surroundings)
        guard code == .done else { throw CommandEnding(code: code) }
    }

    private func reportOne(_ surroundings: Surroundings) async throws -> ExitCode {
        let context = try ClusterContext.load(cluster, surroundings)
        let reading = await read(context)
        let view = reading.view(isVerbose: cluster.state.verbose)
        switch cluster.state.format {
        case .text: Terminal.answer(view.text)
        case .json: try JSONAnswer.print(view.json)
        case .prometheus: try give(HealthMetrics([view]), surroundings)
        }
        // Otherwise a cron job that runs every minute would send a mail every minute.
        if output == nil || !cluster.state.quiet {
            for failure in SharedCauses(context.cluster).merged(reading.failures) {
                Terminal.error(failure.description)
            }
        }
        return reading.health.exitCode
    }

    private func reportAll(_ surroundings: Surroundings) async throws -> ExitCode {
        let paths = try InventoryFinder(surroundings).all(cluster.inventory)
        let contexts = paths.map { load($0, surroundings) }
        var rows = paths.map { HealthTable.Row(inventory: $0) }
        await withTaskGroup(of: (Int, HealthReading).self) { group in
            for case (let index, let context?) in contexts.enumerated() {
                group.addTask { (index, await read(context)) }
            }
            for await (index, reading) in group { rows[index].view = reading.view(isVerbose: false) }
        }
        let table = HealthTable(rows: rows)
        switch cluster.state.format {
        case .text: Terminal.answer(table.text)
        case .json: try JSONAnswer.print(table.json)
        case .prometheus: try give(HealthMetrics(rows.compactMap(\.view)), surroundings)
        }
        return table.exitCode
    }

    /// Prints why an inventory cannot be read and returns nil, so that the other inventories are still shown.
    private func load(_ path: String, _ surroundings: Surroundings) -> ClusterContext? {
        do {
            let inventory = try ClusterContext.loadInventory(path, surroundings)
            return try ClusterContext(
                inventory: inventory,
                surroundings: surroundings,
                parallel: cluster.parallel,
                state: cluster.state.stateDir
            )
        } catch let failure as any OperatorMessageConvertible {
            Terminal.error(failure.operatorMessage.description)
            return nil
        } catch {
            return nil
        }
    }

    private func read(_ context: ClusterContext) async -> HealthReading {
        let reading = await HealthReading(
            context,
            inventory: all ? context.inventory.path : cluster.inventory,
            state: cluster.state.stateDir
        )
        await context.connections.close()
        return reading
    }

    /// Prints the metrics, or replaces the file atomically, because node_exporter may read it at any moment and as another user.
    private func give(_ metrics: HealthMetrics, _ surroundings: Surroundings) throws {
        guard let output else { return try Terminal.machineAnswer(metrics.text) }
        let file = FilePath(surroundings.absolute(output))
        let bytes = Array((metrics.text + "\n").utf8)
        do {
            try publish(
                bytes,
                as: file.name,
                in: file.folder,
                mode: FilePermissions(rawValue: 0o644),
                writer: "\(processNumber)"
            )
        } catch {
            throw OperatorMessage(.storage, at: output, "cannot write the metrics: \(error)")
        }
    }
}
