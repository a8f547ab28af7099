import ArgumentParser
import ClusterModel
import FoundationEssentials
import Glibc
import RunEngine

/// `units --output DIR`: writes the systemd templates `rollbook@.service` and `rollbook@.timer`, for packages.
struct UnitsCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "units",
        abstract: "Write systemd templates that run a runbook every day.",
        shouldDisplay: false
    )

    @Option(help: "Folder to write the units into; it must exist.") var output: String

    func run() throws {
        let folder = try Surroundings.current().absolute(output)
        let units = ScheduledUnits.template
        try write(units.service, as: "\(units.name).service", in: folder)
        try write(units.timer, as: "\(units.name).timer", in: folder)
        // The template cannot know its runbook, so it never catches up.
        for (runbook, whole) in try RunbookSource.shippedWhole() where whole.mayStartAtAnyHour(as: runbook.report) {
            guard !runbook.inputs.contains(where: \.isRequired) else { continue }
            let dropIns = "\(units.name)\(runbook.name).timer.d"
            _ = unsafe mkdir("\(folder)/\(dropIns)", 0o755)
            _ = unsafe chmod("\(folder)/\(dropIns)", 0o755)
            try write(ScheduledUnits.catchUp, as: "\(dropIns)/catch-up.conf", in: folder)
        }
    }

    private func write(_ text: String, as name: String, in folder: String) throws {
        let path = "\(folder)/\(name)"
        do {
            try Data("\(text)\n".utf8).write(to: URL(filePath: path), options: .atomic)
        } catch {
            throw OperatorMessage(.storage, at: path, "cannot write it: \(error)", next: "mkdir -p \(output)")
        }
        // Every user must be able to read units, whatever the process's umask is.
        _ = unsafe chmod(path, 0o644)
        Terminal.answer(name)
    }
}
