package import ClusterModel
package import RemoteShell

/// Something read from a host: a read-only command and a pure parser of what it prints.
///
/// The command must not change the host in any way; a plan consists of nothing but facts.
package protocol Fact: Sendable, Hashable {
    associatedtype Value: Codable & Sendable & Hashable
    /// Permanent dotted name, used in plans and messages.
    static var name: String { get }
    /// Whether `parse` accounts for programs that ran into their timeout; by default such a fact counts as not read.
    static var reportsSlowPrograms: Bool { get }
    /// Read-only.
    var command: RemoteCommand { get }
    /// Pure; tested on recorded outputs. Errors are for people: say what was expected.
    func parse(_ answer: ProbeBatch.Answer) throws -> Value
    /// The part of the value that a plan relies on, read again just before the step; nil if the plan relies on none of it.
    ///
    /// Values that change from second to second (revisions, sizes) do not belong here.
    func bound(_ value: Value) throws -> JSONValue?
}

extension Fact {
    package static var reportsSlowPrograms: Bool { false }

    package func bound(_ value: Value) throws -> JSONValue? { try JSONValue(encoding: value) }
}

/// One fact wanted of one host.
///
/// Facts that parse the output of the same command are equal requests, so the host runs it once.
package struct FactRequest: Sendable, Hashable {
    package let host: HostName
    package let name: String
    package let command: RemoteCommand

    package init(_ fact: some Fact, on host: HostName) {
        self.host = host
        name = type(of: fact).name
        command = fact.command
    }

    package static func == (left: Self, right: Self) -> Bool {
        left.host == right.host && left.command == right.command
    }

    package func hash(into hasher: inout Hasher) {
        hasher.combine(host)
        hasher.combine(command)
    }
}

/// Why a fact is not known.
package struct FactFailure: Error, Sendable, Hashable, CustomStringConvertible {
    package let host: HostName
    package let fact: String
    package let message: OperatorMessage

    package init(host: HostName, fact: String, message: OperatorMessage) {
        self.host = host
        self.fact = fact
        self.message = message
    }

    package var description: String { message.description }
}

/// What planning may do: read facts.
///
/// It has no way to change a host.
package protocol FactReader: Sendable {
    var cluster: Cluster { get }
    /// Read-only views of the admin machine (free space, the catalogue of backups) that the composition root provides.
    func view<View>(_ type: View.Type) throws -> View
    func read<F: Fact>(_ fact: F, on host: HostName) async throws(FactFailure) -> F.Value
    /// Reads all hosts at the same time, each with one command; `read` then has the answers, or reports the failures.
    func readAhead(_ requests: [FactRequest]) async
    func survey<S: Survey>(_ type: S.Type) async -> S
}

/// A fact the plan relies on: the step is refused when it reads differently just before its turn.
package struct Precondition: Sendable, Hashable, Codable {
    package let host: HostName
    package let fact: String
    package let value: JSONValue

    package init(host: HostName, fact: String, value: JSONValue) {
        self.host = host
        self.fact = fact
        self.value = value
    }
}
