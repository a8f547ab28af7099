/// Some hours of every day, such as `22:00-05:00`; it may reach over midnight.
package struct DailyWindow: Sendable, Hashable {
    /// Both as `HH:MM`.
    package let start: String
    package let end: String
    package let length: Duration

    /// Returns nil for any other text.
    package init?(_ text: String) {
        let ends = text.split(separator: "-", omittingEmptySubsequences: false).map(String.init)
        guard ends.count == 2, let first = Self.minuteOfDay(ends[0]), let last = Self.minuteOfDay(ends[1]) else {
            return nil
        }
        start = ends[0]
        end = ends[1]
        length = .seconds((last - first + 1440) % 1440 * 60)
    }

    /// Minutes since midnight of `HH:MM`; nil for any other text.
    package static func minuteOfDay(_ text: String) -> Int? {
        guard let match = text.wholeMatch(of: /([01][0-9]|2[0-3]):([0-5][0-9])/), let hour = Int(match.1),
            let minute = Int(match.2)
        else { return nil }
        return hour * 60 + minute
    }
}
