import Glibc

extension String {
    /// Like `contains`, by bytes: simulated hosts search long scripts for every command, which was half the time of a crash matrix.
    package func has(_ part: String) -> Bool { unsafe strstr(self, part) != nil }
}
