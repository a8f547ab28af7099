/// Running CRC-32C (Castagnoli, reflected polynomial 0x82F63B78): the hash that `snapshot status` prints.
///
/// Sixteen bytes at a time with sixteen tables ("slicing", Kounavis and Berry 2005). Lookups need no bounds checks
/// because a table's length is part of its type and its index is one byte.
struct CRC32C {
    private typealias Table = InlineArray<256, UInt32>
    private static let tables = makeTables()
    private var state: UInt32 = .max

    /// The checksum of everything so far.
    var value: UInt32 { ~state }

    mutating func update(_ bytes: Span<UInt8>) {
        var crc = state
        var index = 0
        let blocksEnd = bytes.count & ~15
        while index < blocksEnd {
            // Only the first four bytes depend on the block before, so the processor can look up the others ahead.
            let ahead =
                Self.lookUp(bytes.littleEndianUInt32(at: index + 12), followedBy: 0)
                ^ Self.lookUp(bytes.littleEndianUInt32(at: index + 8), followedBy: 4)
                ^ Self.lookUp(bytes.littleEndianUInt32(at: index + 4), followedBy: 8)
            crc = ahead ^ Self.lookUp(bytes.littleEndianUInt32(at: index) ^ crc, followedBy: 12)
            index += 16
        }
        while index < bytes.count {
            crc = Self.tables[0][Int(UInt8(truncatingIfNeeded: crc) ^ bytes[index])] ^ (crc >> 8)
            index += 1
        }
        state = crc
    }

    /// What four bytes contribute to the checksum of a block that has `count` more bytes behind them.
    @inline(__always)
    private static func lookUp(_ word: UInt32, followedBy count: Int) -> UInt32 {
        tables[count + 3][Int(UInt8(truncatingIfNeeded: word))]
            ^ tables[count + 2][Int(UInt8(truncatingIfNeeded: word >> 8))]
            ^ tables[count + 1][Int(UInt8(truncatingIfNeeded: word >> 16))]
            ^ tables[count][Int(UInt8(truncatingIfNeeded: word >> 24))]
    }

    private static func makeTables() -> InlineArray<16, InlineArray<256, UInt32>> {
        var tables = InlineArray<16, Table>(repeating: Table(repeating: 0))
        for byte in 0..<256 {
            var crc = UInt32(byte)
            for _ in 0..<8 { crc = crc & 1 == 1 ? (crc >> 1) ^ 0x82F6_3B78 : crc >> 1 }
            tables[0][byte] = crc
        }
        for slice in 1..<16 {
            for byte in 0..<256 {
                let previous = tables[slice - 1][byte]
                tables[slice][byte] = tables[0][Int(UInt8(truncatingIfNeeded: previous))] ^ (previous >> 8)
            }
        }
        return tables
    }
}
