import ClusterModel
import RunEngine

/// `package.state`: one package as the host's package manager has it.
struct InstalledPackage: Fact {
    struct Value: Codable, Sendable, Hashable {
        /// `apt-get`, `dnf` or `zypper`.
        let manager: String
        /// nil when it is not installed.
        let version: String?
        let isHeld: Bool
    }

    static let name = "package.state"

    let package: String

    init(_ package: String) { self.package = package }

    var command: RemoteCommand {
        RemoteCommand(Script.installedPackage, [package])
    }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        let rows = answer.text.split(separator: "\n").map { $0.split(separator: " ").map(String.init) }
        guard rows.last == ["end"], let manager = rows.first?.last, let version = rows.dropFirst().first else {
            let said = String(decoding: answer.errorOutput, as: UTF8.self).split(separator: "\n").last
            throw OperatorMessage(.refused, said.map(String.init) ?? "its package manager does not answer")
        }
        return Value(
            manager: manager,
            version: version.count == 2 ? version[1] : nil,
            isHeld: rows.contains(["held"])
        )
    }
}
