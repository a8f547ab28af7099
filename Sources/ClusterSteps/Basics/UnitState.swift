/// What systemd says of a unit.
package struct UnitState: Codable, Sendable, Hashable {
    /// `active`, `inactive`, `failed`; `none` when systemd did not say.
    package let active: String
    /// `enabled`, `disabled`, `masked`; `none` or `not-found` when there is no such unit.
    package let enabled: String

    /// From the words `unit active enabled`.
    init(_ words: [String]) {
        active = words.count > 1 ? words[1] : "none"
        enabled = words.count > 2 ? words[2] : "none"
    }

    var isActive: Bool { active == "active" || active == "reloading" }
    var isEnabled: Bool { ["enabled", "static", "alias"].contains(enabled) }
    var displayName: String { active == "none" ? "unknown to systemd" : "not running (\(active))" }
}
