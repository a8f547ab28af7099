import RemoteShell

extension String {
    /// For a command that an operator copies: in quotes only where a shell needs them.
    package var asShellWord: String {
        wholeMatch(of: /[A-Za-z0-9_=:,.\/-]+/) == nil ? quotedForShell(replacing("\0", with: "")) : self
    }
}
