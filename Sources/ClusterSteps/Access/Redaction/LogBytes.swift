/// Searches logs as bytes, because they are megabytes of arbitrary data and `String` would be many times slower.
extension [UInt8] {
    /// Empty pieces included.
    func pieces(separator: UInt8) -> [[UInt8]] {
        var pieces: [[UInt8]] = []
        var (start, index) = (0, 0)
        let end = count
        while index < end {
            if self[index] == separator {
                pieces.append(Array(self[start..<index]))
                start = index + 1
            }
            index += 1
        }
        return pieces + [Array(self[start...])]
    }

    func has(_ wanted: [UInt8], at place: Int) -> Bool {
        let length = wanted.count
        guard place >= 0, place + length <= count else { return false }
        var index = 0
        while index < length {
            if self[place + index] != wanted[index] { return false }
            index += 1
        }
        return true
    }

    func place(of wanted: [UInt8], from start: Int = 0) -> Int? {
        var index = start
        let (first, last) = (wanted[0], count - wanted.count)
        while index <= last {
            if self[index] == first, has(wanted, at: index) { return index }
            index += 1
        }
        return nil
    }

    /// The first index from `start` whose byte is not in the set; `count` if all bytes are.
    func end(from start: Int, while fits: ByteSet) -> Int {
        var index = start
        let end = count
        while index < end, fits.table[Int(self[index])] { index += 1 }
        return index
    }

    var text: String { String(decoding: self, as: UTF8.self) }
}

/// A set of bytes, as a table.
struct ByteSet: Sendable {
    let table: [Bool]

    /// ASCII's letters and digits, and these.
    init(alphanumericsAnd more: String) {
        table = (UInt8.min...UInt8.max).map { byte in
            (0x30...0x39).contains(byte) || (0x61...0x7A).contains(byte | 0x20) || more.utf8.contains(byte)
        }
    }

    init(_ members: String) { table = (UInt8.min...UInt8.max).map(members.utf8.contains) }
    init(allBut others: String) { table = (UInt8.min...UInt8.max).map { !others.utf8.contains($0) } }

    func contains(_ byte: UInt8) -> Bool { table[Int(byte)] }
}
