import ClusterModel
import ClusterSteps

/// What `advise` says, for people and for machines.
struct AdviceView {
    private enum Status: String { case met, remark, silenced, unknown }

    private struct Entry {
        let rule: AdviceRule
        let status: Status
        /// What was read, or why nothing was.
        let read: String
        var next: String?
        var reason: String?
    }

    private let cluster: ClusterID
    private let entries: [Entry]

    init(_ advice: Advice, of cluster: ClusterID, silences: Silences) {
        self.cluster = cluster
        entries = advice.outcomes.map { rule, outcome in
            let reason = silences[rule]
            return switch outcome {
            case .met(let read): Entry(rule: rule, status: .met, read: read)
            case .remark(let read, let next):
                Entry(rule: rule, status: reason == nil ? .remark : .silenced, read: read, next: next, reason: reason)
            case .unknown(let why):
                Entry(rule: rule, status: reason == nil ? .unknown : .silenced, read: why, reason: reason)
            }
        }
    }

    private func all(_ status: Status) -> [Entry] { entries.filter { $0.status == status } }

    /// A rule that could not be checked never counts as met.
    var exitCode: ExitCode { all(.remark).isEmpty && all(.unknown).isEmpty ? .done : .partial }

    func text(isVerbose: Bool) -> String {
        let warnings = all(.remark)
        let counts = [
            "\(warnings.isEmpty ? "no" : String(warnings.count)) \(warnings.count == 1 ? "warning" : "warnings")",
            "\(all(.met).count) of \(entries.count) rules met",
        ]
        var lines = ["\(cluster): \(counts.joined(separator: "; "))"]
        for entry in warnings {
            let (rule, source) = entry.rule.statement
            lines += [
                "", entry.rule.rawValue, "  read  \(entry.read)", "  rule  \(rule) (\(source))",
                "  next  \(entry.next ?? "")",
            ]
        }
        lines += section("cannot be determined", all(.unknown)) { $0.read }
        lines += section("silenced", all(.silenced)) { $0.reason ?? "" }
        if isVerbose { lines += section("met", all(.met)) { $0.read } }
        return lines.map(\.escapedOnOneLine).joined(separator: "\n")
    }

    private func section(_ title: String, _ entries: [Entry], _ text: (Entry) -> String) -> [String] {
        guard let width = entries.map(\.rule.rawValue.count).max() else { return [] }
        return ["", title]
            + entries.map { entry in
                "  \(entry.rule.rawValue)\(String(repeating: " ", count: width - entry.rule.rawValue.count))  \(text(entry))"
            }
    }

    var json: JSONValue {
        let rules: [JSONValue] = entries.map { entry in
            let texts: [String: String?] = [
                "name": entry.rule.rawValue, "status": entry.status.rawValue, "read": entry.read, "next": entry.next,
                "rule": entry.rule.statement.text, "source": entry.rule.statement.source, "reason": entry.reason,
            ]
            return .object(texts.mapValues { $0.map(JSONValue.string) ?? .null })
        }
        return .object(["v": .integer(1), "cluster": .string(cluster.text), "rules": .array(rules)])
    }
}
