package import ClusterModel
package import ClusterSteps

/// The first page of a bundle: the verdict, each host's first error, and one timeline of all hosts.
package struct BundlePage {
    package struct Section {
        let title: String
        let rows: [(String, String)]

        package init(title: String, rows: [(String, String)]) {
            self.title = title
            self.rows = rows
        }
    }

    /// A host, or the API.
    package struct Place {
        let name: String
        /// Why it is missing, or how its clock differs; nil for nothing to say.
        let note: String?

        package init(name: String, note: String?) {
            self.name = name
            self.note = note
        }
    }

    package let cluster: ClusterID
    package let verdict: ClusterHealth.Verdict
    package var headline = ""
    /// What is down and wrong, then the overview.
    package var sections: [Section] = []
    package var facts: [(String, String)] = []
    package var places: [Place] = []
    package var files: [DiagnosticBundle.File] = []
    /// In the order of time.
    package var events: [LogEvent] = []

    /// More rows than these are not read, and make the page slow.
    private static let mostRows = 400

    package init(cluster: ClusterID, verdict: ClusterHealth.Verdict) {
        self.cluster = cluster
        self.verdict = verdict
    }

    /// - Throws: only if the built-in template cannot be read.
    package var html: String {
        get throws { try PageTemplate(PackageResources.bundle_mustache).render(fields) }
    }

    private var fields: Fields {
        let tone: Tone =
            switch verdict {
            case .well: .good
            case .degraded: .warning
            case .down: .bad
            case .unknown: .unknown
            }
        let shown = shownEvents
        return [
            "style": String(decoding: PackageResources.page_css, as: UTF8.self), "cluster": cluster.text,
            "tone": tone.rawValue, "sign": tone.sign, "verdict": verdict.rawValue, "headline": headline,
            "facts": facts.map(Self.fields),
            "sections": sections.map { ["title": $0.title, "rows": $0.rows.map(Self.fields)] as Fields },
            "places": places.map(fields), "events": shown.map(Self.fields), "hasEvents": !shown.isEmpty,
            "leftOut": optional(shown.count < events.count ? "\(events.count - shown.count)" : nil),
        ]
    }

    /// The events that fit on the page: failures and changes have priority, then the newest errors.
    private var shownEvents: [LogEvent] {
        let weighty = events.filter { $0.weight != .error }.suffix(Self.mostRows * 3 / 4)
        let errors = events.filter { $0.weight == .error }.suffix(Self.mostRows - weighty.count)
        return (weighty + errors).sorted { $0.moment < $1.moment }
    }

    private static func fields(_ row: (String, String)) -> Fields { ["name": row.0, "value": row.1] }

    private func fields(_ place: Place) -> Fields {
        let own = events.filter { $0.place == place.name }
        let firstError = own.first { $0.weight != .change }
        // Components log errors all day; the first one that exited says more.
        let firstFailure = own.first { $0.weight == .failure && $0 != firstError }.flatMap {
            firstError?.weight == .failure ? nil : $0
        }
        let firsts = [firstError, firstFailure].compactMap(\.self)
        return [
            "name": place.name, "note": optional(place.note), "firsts": firsts.map(Self.fields),
            "isQuiet": firsts.isEmpty && files.contains { $0.path.hasPrefix(place.name + "/") },
            "files": files.filter { $0.path.hasPrefix(place.name + "/") }.map { file in
                [
                    "path": file.path, "label": String(file.path.dropFirst(place.name.count + 1)),
                    "cut": optional(file.cut),
                ] as Fields
            },
        ]
    }

    private static func fields(_ event: LogEvent) -> Fields {
        func clock(_ moment: UTCMoment) -> String { String(moment.description.dropFirst(11).prefix(8)) }
        let tone: Tone = event.weight == .failure ? .bad : event.weight == .error ? .warning : .plain
        return [
            "time": "\(event.moment.date.dropFirst(5)) \(clock(event.moment))", "place": event.place,
            "source": event.source,
            "text": event.text, "weight": tone.rawValue, "file": optional(event.file.isEmpty ? nil : event.file),
            "repeats": optional(event.count > 1 ? "\(event.count) times, until \(clock(event.last))" : nil),
        ]
    }
}
