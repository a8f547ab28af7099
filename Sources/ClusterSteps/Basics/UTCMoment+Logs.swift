import ClusterModel

extension UTCMoment {
    /// Reads a time as Kubernetes, container runtimes and journalctl write it.
    ///
    /// Any fraction of a second may follow the seconds, and then `Z`, `+09:00` or `+0900`.
    init?(rfc3339 text: some StringProtocol) {
        let bytes = Array(text.utf8.prefix(40))
        guard bytes.count >= 20, let whole = UTCMoment(String(decoding: bytes[..<19], as: UTF8.self) + "Z") else {
            return nil
        }
        func number(_ digits: some Sequence<UInt8>) -> Int64 { digits.reduce(0) { $0 * 10 + Int64($1 - 0x30) } }
        func isDigit(_ byte: UInt8) -> Bool { byte >= 0x30 && byte <= 0x39 }
        let fraction = bytes[19] == UInt8(ascii: ".") ? bytes[20...].prefix(while: isDigit) : []
        let zone = bytes[(fraction.isEmpty ? 19 : 20 + fraction.count)...]
        var ahead: Int64 = 0
        if zone.first != UInt8(ascii: "Z") {
            let digits = zone.filter(isDigit)
            guard digits.count == 4 else { return nil }
            ahead = (number(digits[..<2]) * 60 + number(digits[2...])) * (zone.first == UInt8(ascii: "-") ? -1 : 1)
        }
        self.init(
            milliseconds: whole.milliseconds + number((fraction + [0x30, 0x30, 0x30]).prefix(3)) - ahead * 60_000
        )
    }
}
