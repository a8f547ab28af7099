import Synchronization

/// The manifests that this process has parsed, by the SHA-256 of their bytes.
///
/// A backup lists the store about ten times, and parsing is most of that cost. The files are still read each time, so a change is seen.
enum ParsedManifests {
    private static let known = Mutex<[String: Manifest]>([:])
    /// More than any usual retention keeps.
    private static let limit = 500

    static func manifest(withDigest sha256: String, parse: () throws -> Manifest) rethrows -> Manifest {
        if let found = known.withLock({ $0[sha256] }) { return found }
        let manifest = try parse()
        known.withLock { if $0.count < limit { $0[sha256] = manifest } }
        return manifest
    }
}
