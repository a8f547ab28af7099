package import ClusterModel

/// The archive `cluster/controller.tar` in a backup, with the files that a new admin machine needs.
package enum ControllerFiles {
    package static let name = BackupFileName("cluster/controller.tar")

    /// A POSIX ustar archive of small files that only their owner may read.
    ///
    /// Rollbook chooses the names, so they are at most 100 bytes long.
    package static func archive(_ files: [(name: String, content: [UInt8])], at moment: UTCMoment) -> [UInt8] {
        var archive: [UInt8] = []
        for file in files {
            archive += header(file.name, bytes: file.content.count, at: moment) + file.content
            archive += Array(repeating: 0, count: (512 - file.content.count % 512) % 512)
        }
        return archive + Array(repeating: 0, count: 1024)
    }

    private static func header(_ name: String, bytes: Int, at moment: UTCMoment) -> [UInt8] {
        func octal(_ number: Int64, _ length: Int) -> String {
            let digits = String(number, radix: 8)
            return String(repeating: "0", count: max(0, length - 1 - digits.count)) + digits + "\0"
        }
        var header: [UInt8] = []
        func field(_ text: String, _ length: Int) {
            header += Array(text.utf8.prefix(length))
            header += Array(repeating: 0, count: max(0, length - text.utf8.count))
        }
        field(name, 100)
        for text in [octal(0o600, 8), octal(0, 8), octal(0, 8)] { field(text, 8) }
        field(octal(Int64(bytes), 12), 12)
        field(octal(moment.seconds, 12), 12)
        field("        ", 8)
        field("0", 101)
        field("ustar\0" + "00", 8)
        field("", 247)
        let sum = header.reduce(0) { $0 + Int64($1) }
        header.replaceSubrange(148..<156, with: Array((octal(sum, 7) + " ").utf8))
        return header
    }
}
