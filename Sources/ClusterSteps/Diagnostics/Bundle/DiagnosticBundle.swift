package import ClusterModel

/// The files of a bundle without their secrets, and the events in its logs.
package struct DiagnosticBundle {
    package struct File: Sendable {
        /// `HOST/…`.
        package let path: String
        package let bytes: [UInt8]
        /// The note that says that older lines are missing; nil if none are.
        package let cut: String?
    }

    package private(set) var files: [File] = []
    /// Sorted by the admin machine's clock.
    package private(set) var events: [LogEvent] = []
    private var redactor: Redactor

    package var redactions: Int { redactor.count }

    /// `start` is the earliest time for which logs were requested.
    package init(_ collected: [BundlePart], of cluster: Cluster, since start: UTCMoment) {
        redactor = Redactor(harmless: cluster.hosts.flatMap { [$0.name.text, $0.clusterAddress] } + [cluster.id.text])
        var parts = collected
        for part in parts.indices {
            let ownStart = UTCMoment(milliseconds: start.milliseconds + parts[part].ahead)
            for index in parts[part].items.indices {
                parts[part].items[index].dropLines(before: ownStart)
                parts[part].items[index].lines = redactor.redactedLines(of: parts[part].items[index])
            }
        }
        for part in parts {
            for var item in part.items where !item.lines.isEmpty {
                item.lines = item.lines.map { redactor.withoutLearned($0) }
                files.append(Self.file(of: item, in: part))
                events += LogReader(item: item, place: part.place, ahead: part.ahead).events(since: start)
            }
        }
        events.sort { $0.moment < $1.moment }
    }

    /// Removes the secrets from any other text for the bundle.
    package mutating func cleaned(_ text: String) -> String { redactor.cleaned(text) }

    private static func file(of item: BundleItem, in part: BundlePart) -> File {
        let oldest = item.lines.lazy.prefix(50).compactMap(BundleItem.moment).first
        let from =
            oldest.map { "before \(UTCMoment(milliseconds: $0.milliseconds - part.ahead))" } ?? "at its beginning"
        let cut = item.isCut ? "the size limit has cut the lines \(from)" : nil
        var bytes = cut.map { Array("# \($0)\n".utf8) } ?? []
        for line in item.lines {
            bytes.append(contentsOf: line)
            bytes.append(0x0A)
        }
        return File(path: "\(part.place)/\(item.name)", bytes: bytes, cut: cut)
    }
}
