/// Text that may be in any encoding, such as a configuration with a comment in Latin-1, and is written back byte for byte.
///
/// Each byte that is no part of valid UTF-8 is held as a private-use character of Unicode's last plane.
extension String {
    private static let byteHolders: ClosedRange<UInt32> = 0x10FE80...0x10FEFF

    init(anyBytes bytes: [UInt8]) {
        var scalars = UnicodeScalarView()
        var rest = bytes[...]
        while let first = rest.first {
            let sequence = rest.prefix(Swift.max(1, (~first).leadingZeroBitCount))
            let scalar = String(validating: sequence, as: UTF8.self)?.unicodeScalars.first
            if let scalar, !Self.byteHolders.contains(scalar.value) {
                scalars.append(scalar)
                rest = rest.dropFirst(sequence.count)
            } else {
                scalars.append(Unicode.Scalar(0x10FE00 + UInt32(first)) ?? "?")
                rest = rest.dropFirst()
            }
        }
        self.init(scalars)
    }

    /// The original bytes of a string from `init(anyBytes:)`; the UTF-8 bytes of any other string.
    var anyBytes: [UInt8] {
        guard utf8.contains(0xF4) else { return Array(utf8) }
        return unicodeScalars.flatMap { scalar in
            Self.byteHolders.contains(scalar.value) ? [UInt8(truncatingIfNeeded: scalar.value)] : Array(scalar.utf8)
        }
    }
}
