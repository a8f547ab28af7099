extension String {
    /// Replaces each whole address that is a key of `addresses`, all in one pass, because two hosts may have swapped addresses.
    func replacing(addresses: [String: String]) -> String {
        // Match IPv6 first, so that its colons are not mistaken for the colon before a port.
        replacing(/[0-9A-Fa-f]*(?::[0-9A-Fa-f]*){2,7}(?![0-9A-Fa-f.:])|[0-9]+(?:\.[0-9]+){3,}/) {
            addresses[String($0.0)] ?? String($0.0)
        }
    }
}
