import ClusterModel
import ClusterSteps

/// What `describe` says, for people and for machines.
struct LayoutView {
    private let layout: ClusterLayout
    private let unread: [OperatorMessage]
    private let runbooks: [(name: String, refusal: OperatorMessage?)]

    init(_ layout: ClusterLayout, unread: [OperatorMessage], needs: [(runbook: String, needs: [ClusterNeed])]) {
        self.layout = layout
        self.unread = unread
        runbooks = needs.map { ($0.runbook, layout.refusal(of: $0.needs)) }
    }

    var text: String {
        let parts = layout.parts
        let width = parts.map(\.title.count).max() ?? 0
        var lines = ["Cluster \(layout.cluster.id)"]
        lines += parts.map { "  \($0.title.padded(to: width))  \($0.text ?? "cannot be determined")" }
        lines += section("The inventory differs from the hosts", layout.contradictions)
        lines += section("Hosts that could not be read", unread.map { "\($0.place ?? ""): \($0.event)" })
        lines += section("Runbooks that refuse this cluster", refused)
        let fitting = runbooks.filter { $0.refusal == nil }.map(\.name)
        lines += section("Runbooks that fit it; rollbook plan NAME checks the rest", Self.columns(fitting))
        return lines.map(\.escapedOnOneLine).joined(separator: "\n")
    }

    /// Runbooks with the same reason stand together.
    private var refused: [String] {
        runbooks.compactMap(\.refusal).uniqued.flatMap { refusal in
            let names = runbooks.filter { $0.refusal == refusal }.map(\.name).joined(separator: ", ")
            return [names, "  \(refusal.event)"] + (refusal.next.map { ["  Next: \($0)"] } ?? [])
        }
    }

    private func section(_ title: String, _ lines: [String]) -> [String] {
        lines.isEmpty ? [] : ["", title] + lines.map { "  \($0)" }
    }

    private static func columns(_ names: [String]) -> [String] {
        let width = names.map(\.count).max() ?? 0
        return stride(from: 0, to: names.count, by: 3).map { start in
            let row = names[start...].prefix(3)
            return (row.dropLast().map { $0.padded(to: width) } + row.suffix(1)).joined(separator: "  ")
        }
    }

    var json: JSONValue {
        func optional(_ text: String?) -> JSONValue { text.map(JSONValue.string) ?? .null }
        let entries = runbooks.map { name, refusal in
            JSONValue.object([
                "name": .string(name), "fits": .bool(refusal == nil),
                "reason": optional(refusal?.event), "next": optional(refusal?.next),
            ])
        }
        return .object([
            "v": .integer(1),
            "cluster": .string(layout.cluster.id.text),
            "layout": .object(Dictionary(uniqueKeysWithValues: layout.parts.map { ($0.key, optional($0.text)) })),
            "contradictions": .array(layout.contradictions.map(JSONValue.string)),
            "unread": .array(unread.map { optional($0.place) }),
            "runbooks": .array(entries),
        ])
    }
}
