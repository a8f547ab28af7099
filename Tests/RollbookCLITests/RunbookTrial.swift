import ClusterModel
import ClusterSteps
import Foundation
import RunEngine
import TestSupport

@testable import RollbookCLI

/// A folder with an inventory, for the commands that contact no host.
final class RunbookTrial: Sendable {
    let folder = FileManager.default.temporaryDirectory.appending(path: "rollbook-runbooks-\(UUID().uuidString)").path

    init() throws {
        try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
        let hosts = "masters: [{ name: m1, address: 127.0.0.1 }]\nworkers: [{ name: w1, address: 127.0.0.2 }]"
        try write("format: 1\ncluster: { id: prod }\nssh: { agent: true }\n\(hosts)\n", to: "inventory.yaml")
    }

    deinit { try? FileManager.default.removeItem(atPath: folder) }

    var surroundings: Surroundings {
        Surroundings(
            environment: ["ROLLBOOK_INVENTORY": folder + "/inventory.yaml", "ROLLBOOK_STATE_DIR": folder + "/state"],
            home: folder,
            user: "root",
            userID: 0,
            workingDirectory: folder,
            hostname: "admin",
            boot: "boot",
            pid: 1,
            time: TestTime(),
            answersToTerminal: false,
            tellsOnTerminal: false,
            asksOnTerminal: false
        )
    }

    @discardableResult
    func write(_ text: String, to name: String) throws -> String {
        try Data(text.utf8).write(to: URL(filePath: "\(folder)/\(name)"))
        return "\(folder)/\(name)"
    }

    func runbook(_ name: String) throws -> Runbook {
        try RunbookSource(surroundings, registry: .shipped).find(name).runbook
    }
}
