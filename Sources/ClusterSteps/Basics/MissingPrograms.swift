import ClusterModel
import RunEngine

/// Which of the given binaries a host lacks.
struct MissingPrograms: ChangingFact {
    static let name = "host.missing-programs"
    let command: RemoteCommand

    init(among names: [String]) { command = RemoteCommand(Script.missingPrograms, names) }

    func parse(_ answer: ProbeBatch.Answer) throws -> [String] {
        try SectionedOutput(complete: answer).lines("missing")
    }
}

extension FactReader {
    /// Refuses a host that is known to lack a binary which a step will run there.
    func require(_ programs: String..., on host: HostName) async throws {
        guard case .seen(let missing) = await look(at: MissingPrograms(among: programs), on: host), !missing.isEmpty
        else { return }
        throw OperatorMessage.refusal("\(host) lacks \(missing.listed)", next: "install it there, then plan again")
    }
}
