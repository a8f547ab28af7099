import ArgumentParser
import ClusterModel
import ClusterSteps
import Manifests
import RunEngine

/// `runbooks check FILE…`: finds an author's mistakes, and contacts no host.
struct RunbooksCheckCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "check",
        abstract: "Find mistakes in runbooks; contacts no host.",
        discussion: "Names of hosts are checked against the inventory, if there is one. Exit code 3: there are errors."
    )

    @Argument(help: "YAML files, or names of runbooks.") var files: [String]
    @Option(name: [.customShort("i"), .long], help: "Inventory file (else the one that other commands would use).")
    var inventory: String?

    func run() async throws {
        let surroundings = try Surroundings.current()
        let path = inventoryPath(surroundings)
        let cluster = try path.map { try ClusterContext.loadInventory($0, surroundings).cluster }
        var hasErrors = false
        for file in files {
            do {
                let diagnostics = try await RunbookCheck(file, cluster: cluster, surroundings).diagnostics
                for diagnostic in diagnostics { Terminal.error(diagnostic.rendered) }
                guard diagnostics.allSatisfy({ $0.severity == .warning }) else { throw CommandEnding(diagnostics) }
                Terminal.answer("\(file): ok, \(diagnostics.count) \(diagnostics.count == 1 ? "warning" : "warnings")")
            } catch is CommandEnding {
                hasErrors = true
            } catch let failure as any OperatorMessageConvertible {
                Terminal.error(failure.operatorMessage.description)
                hasErrors = true
            }
        }
        if hasErrors { throw CommandEnding(code: .invalidInput) }
    }

    /// A runbook can be checked without an inventory, but then its host names are not.
    private func inventoryPath(_ surroundings: Surroundings) -> String? {
        let finder = InventoryFinder(surroundings)
        do { return try finder.find(inventory) } catch {
            if (try? finder.all(inventory)) != nil {
                Terminal.error("rollbook: note: host names are not checked: \(error)")
            }
            return nil
        }
    }
}
