import ClusterModel
import ClusterSteps
import HTMLReport

/// A bundle's files, including its index page, and the command's report about it.
struct BundleView {
    private let view: HealthView
    private let parts: [BundlePart]
    private var bundle: DiagnosticBundle
    /// The headline and `missing` quote hosts' output, so both are redacted too.
    private var headline = ""
    private var missing: [(place: String, why: String)] = []
    private(set) var files: [(path: String, bytes: [UInt8])]

    init(_ view: HealthView, _ parts: [BundlePart], runs: [LogEvent], since start: UTCMoment) throws {
        self.view = view
        self.parts = parts
        bundle = DiagnosticBundle(parts, of: view.health.cluster, since: start)
        files = bundle.files.map { ($0.path, $0.bytes) }
        let health = view.text.split(separator: "\n", omittingEmptySubsequences: false).map {
            bundle.cleaned(String($0)) + "\n"
        }
        headline = bundle.cleaned(view.headline)
        for part in parts {
            if let failure = part.failure { missing.append((part.place, bundle.cleaned(failure.event))) }
        }
        let html = try page(runs: runs, since: start).html
        files += [("health.txt", Array(health.joined().utf8)), ("index.html", Array(html.utf8))]
    }

    private mutating func page(runs: [LogEvent], since start: UTCMoment) -> BundlePage {
        let health = view.health
        var page = BundlePage(cluster: health.cluster.id, verdict: health.verdict)
        page.headline = headline
        let sections = CauseList(health, isVerbose: false).sections + [(title: "overview", rows: view.overview)]
        page.sections = sections.filter { !$0.rows.isEmpty }.map { title, rows in
            BundlePage.Section(
                title: title.prefix(1).uppercased() + title.dropFirst(),
                rows: rows.map { ($0, bundle.cleaned($1)) }
            )
        }
        page.places = parts.map { part in
            BundlePage.Place(
                name: part.place,
                note: missing.first { $0.place == part.place }.map(Self.problem) ?? Self.clockNote(part)
            )
        }
        let own = runs.map {
            LogEvent(at: $0.moment, place: $0.place, source: $0.source, $0.weight, bundle.cleaned($0.text))
        }
        page.events = (bundle.events + own).sorted { $0.moment < $1.moment }
        page.files = bundle.files
        page.facts = [
            ("from", start.description), ("until", view.moment.description),
            ("redacted", "\(bundle.redactions) places"),
            ("made by", Version.build),
        ]
        return page
    }

    private static func clockNote(_ part: BundlePart) -> String? {
        guard let ahead = part.clockDifference else {
            return "its clock could not be read, so its times may be shifted"
        }
        if ahead == 0 { return nil }
        return "its clock is \(Duration.milliseconds(abs(ahead)).brief) \(ahead > 0 ? "ahead" : "behind")"
    }

    private static func problem(_ part: (place: String, why: String)) -> String { "not fully collected: \(part.why)" }

    /// A missing API part is not a failure, because a bundle is meant for clusters that are down.
    var exitCode: ExitCode {
        let hosts = parts.filter { view.health.cluster.hosts.map(\.name.text).contains($0.place) }
        let codes = hosts.compactMap(\.failure?.code)
        if codes.isEmpty { return .done }
        return codes.contains(.security) ? .security : bundle.files.isEmpty ? ExitCode.mostSevere(codes) : .partial
    }

    func text(archive: String, page: String, bytes: Int64) -> String {
        let missing = missing.map { "  \($0.place): \(Self.problem($0))" }
        let cut = bundle.files.compactMap { file in file.cut.map { "  \(file.path): \($0)" } }
        let lines = [
            headline,
            "\(archive): \(byteCount(bytes)), \(counted(files.count, "file")), \(bundle.redactions) places redacted",
        ]
        return (lines + missing + cut + ["Next: unpack it, and open \(page)"]).map(\.escapedOnOneLine).joined(
            separator: "\n"
        )
    }

    func json(archive: String, bytes: Int64) -> JSONValue {
        let missing = missing.map { JSONValue.object(["place": .string($0.place), "why": .string($0.why)]) }
        return .object([
            "v": .integer(1), "cluster": .string(view.health.cluster.id.text),
            "verdict": .string(view.health.verdict.rawValue),
            "path": .string(archive), "bytes": .integer(bytes), "redactions": .integer(Int64(bundle.redactions)),
            "missing": .array(missing), "cut": .array(bundle.files.filter { $0.cut != nil }.map { .string($0.path) }),
        ])
    }
}
