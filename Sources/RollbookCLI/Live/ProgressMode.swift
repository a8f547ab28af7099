import ArgumentParser

/// How a run shows its progress.
enum ProgressMode: String, ExpressibleByArgument, CaseIterable, Sendable {
    /// Live on a terminal that supports it, else plain.
    case auto
    /// A board that is redrawn in place.
    case live
    /// One timed line after another.
    case plain

    /// Whether to show the live view on standard error.
    ///
    /// Without a terminal that can move its cursor, even `live` gives plain lines, because escape sequences spoil a log.
    func isLive(onTerminal: Bool, environment: [String: String]) -> Bool {
        let terminal = environment["TERM"] ?? ""
        guard onTerminal, !terminal.isEmpty, terminal != "dumb" else { return false }
        switch self {
        case .auto: return !Self.refusesColour(environment)
        case .live: return true
        case .plain: return false
        }
    }

    /// `NO_COLOR` with any value (no-color.org).
    static func refusesColour(_ environment: [String: String]) -> Bool { !(environment["NO_COLOR"] ?? "").isEmpty }
}

/// How a command that executes shows how far it is.
struct ProgressOptions: ParsableArguments {
    @Option(help: "How to show progress: live, plain, or auto (live on a terminal).")
    var progress: ProgressMode = .auto
}
