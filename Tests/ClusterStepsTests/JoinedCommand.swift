@testable import RemoteShell

extension RemoteCommand {
    /// A shell library, followed by a test's own lines that call it.
    init(_ parts: [StaticString], _ arguments: [String] = []) {
        self.init(joined: parts.map(\.description).joined(), arguments, as: .root)
    }
}
