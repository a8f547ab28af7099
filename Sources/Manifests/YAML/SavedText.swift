import ClusterModel
import YAMLParser

/// The byte order of a file in UTF-16, as Windows' editors and PowerShell's `>` save it.
enum UTF16Order {
    case littleEndian
    case bigEndian

    /// By its byte order mark, or else by two ASCII characters at its start; nil for another encoding.
    init?(of bytes: [UInt8]) {
        let zeros = bytes.prefix(4).map { $0 == 0 }
        if bytes.starts(with: [0xFF, 0xFE]) || zeros == [false, true, false, true] {
            self = .littleEndian
        } else if bytes.starts(with: [0xFE, 0xFF]) || zeros == [true, false, true, false] {
            self = .bigEndian
        } else {
            return nil
        }
    }

    func text(of bytes: [UInt8]) -> String {
        let units = stride(from: 0, to: bytes.count - 1, by: 2).map { index in
            let unit = UInt16(bytes[index]) << 8 | UInt16(bytes[index + 1])
            return self == .bigEndian ? unit : unit.byteSwapped
        }
        return String(decoding: units, as: UTF16.self)
    }
}

extension Unicode.Scalar {
    /// Looks like a space, as pasted from a web page or a chat, and is none to YAML.
    var isNoBreakSpace: Bool { [0xA0, 0x2007, 0x202F].contains(value) }
}

/// A file of another program as plain UTF-8: without a byte order mark, and with ordinary spaces for no-break ones.
func plainText(of bytes: [UInt8]) -> [UInt8] {
    guard bytes.contains(where: { $0 == 0 || $0 >= 0x80 }) else { return bytes }
    let text = UTF16Order(of: bytes)?.text(of: bytes) ?? String(decoding: bytes, as: UTF8.self)
    let scalars = text.unicodeScalars.drop { $0 == "\u{FEFF}" }.map { $0.isNoBreakSpace ? " " : $0 }
    return Array(String(String.UnicodeScalarView(scalars)).utf8)
}

extension ProblemLog {
    /// All problems of a file that is refused.
    ///
    /// A no-break space is valid YAML, but where a space was meant it causes errors that point elsewhere; so it is named with them.
    func refusal() -> InvalidManifest {
        for mark in (1...source.lineCount).lazy.compactMap(misplacedNoBreakSpace).prefix(3) {
            error("a no-break space, which YAML does not take for a space", at: mark, suggestion: "type a space here")
        }
        return InvalidManifest(diagnostics: sorted)
    }

    /// The first one of a line that does not stand between two words.
    private func misplacedNoBreakSpace(inLine number: Int) -> Mark? {
        let bytes = source.lineBytes(number)
        guard bytes.contains(where: { $0 >= 0x80 }) else { return nil }
        let line = Array(String(decoding: bytes, as: UTF8.self).unicodeScalars.prefix { $0 != "#" })
        let signs = " :-,[]{}".unicodeScalars
        let column = line.indices.first { index in
            guard line[index].isNoBreakSpace else { return false }
            return index == 0 || index == line.count - 1 || signs.contains(line[index - 1])
                || signs.contains(line[index + 1])
        }
        return column.map { Mark(line: number, column: $0 + 1) }
    }
}
