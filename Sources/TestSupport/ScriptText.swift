import Glibc

extension String {
    /// Like `contains`, by bytes: simulated hosts search long scripts for every command, which was half the time of a crash matrix.
    package func has(_ part: String) -> Bool { unsafe strstr(self, part) != nil }

    /// Whether this is the text of one of these scripts.
    package func isOne(of scripts: StaticString...) -> Bool {
        scripts.contains { script in script.withUTF8Buffer { unsafe utf8.count == $0.count && utf8.elementsEqual($0) } }
    }

    /// The parts between the places where `mark` stands.
    ///
    /// Like `has`, it compares bytes: scripts are long, and tests send thousands.
    package func parts(between mark: String) -> [String] {
        unsafe withCString { text in
            var parts: [String] = []
            var rest = unsafe text
            while let found = unsafe strstr(rest, mark), !mark.isEmpty {
                let bytes = unsafe UnsafeRawBufferPointer(start: rest, count: UnsafePointer(found) - rest)
                parts.append(unsafe String(decoding: bytes, as: UTF8.self))
                unsafe rest = UnsafePointer(found) + mark.utf8.count
            }
            return parts + [unsafe String(cString: rest)]
        }
    }
}
