import ClusterModel
import Cryptography
import RunEngine

/// A plan as a reviewer reads it: one line for each gate and step, and below it what the step would change.
///
/// The facts that a step relies on are there by name, with a digest of their values, so that no change goes unseen.
struct PlanLines {
    private(set) var lines: [String] = []

    var text: String { lines.joined(separator: "\n") + "\n" }

    init(_ plan: Plan) throws {
        lines.append("\(plan.runbook) \(Self.pairs(plan.inputs.mapValues(JSONValue.string)))")
        lines.append("hosts \(plan.hosts.map(\.name.text).joined(separator: " "))")
        if let without = plan.without { lines.append("without \(without.map(\.text).joined(separator: " "))") }
        for (index, stage) in plan.stages.enumerated() {
            let batches = stage.batches.map { $0.map(\.text).joined(separator: ",") }.joined(separator: " | ")
            let rest = try Self.fields(of: stage, except: ["name", "batches", "require", "gates"])
            lines += ["", "stage \(stage.name): \(batches) \(rest)"]
            lines += try stage.require.map { "  require \($0.kind) \(try Self.fields(of: $0, except: ["kind"]))" }
            try add(plan.steps.filter { $0.stage == index })
            lines += try stage.gates.map { "  gate \($0.kind) \(try Self.fields(of: $0, except: ["kind"]))" }
        }
    }

    /// Changes that an earlier host of the stage has too are not written again.
    private mutating func add(_ steps: [PlannedStep]) throws {
        var firstWith: [[String]: HostName] = [:]
        for step in steps {
            let rest = try Self.fields(of: step, except: ["id", "stage", "host", "kind", "decision", "preconditions"])
            let line = "  \(step.host) \(step.kind) \(rest)\(try Self.reliance(of: step))"
            guard case .change(let changes) = step.decision else {
                lines.append("\(line) -> \(try Self.fields(of: step.decision, except: []))")
                continue
            }
            let below = changes.flatMap { change in
                ["    \(change.summary)"] + change.diff.map { "      \($0)" } + change.commands.map { "      $ \($0)" }
            }
            if let first = firstWith[below] {
                lines.append("\(line) -> as on \(first)")
            } else {
                firstWith[below] = step.host
                lines += [line] + below
            }
        }
    }

    private static func reliance(of step: PlannedStep) throws -> String {
        let facts = try JSONValue(encoding: step.preconditions)
        guard let all = facts.arrayValue, !all.isEmpty else { return "" }
        let names = Set(all.compactMap { $0["fact"]?.stringValue }).sorted().joined(separator: ",")
        return " relies on \(names) (\(SHA256.hash(data: CanonicalJSON.bytes(of: facts)).hexadecimal.prefix(6)))"
    }

    private static func fields(of value: some Encodable, except shown: Set<String>) throws -> String {
        let all = try JSONValue(encoding: value).objectValue ?? [:]
        return pairs(all.filter { !shown.contains($0.key) && $0.value != .array([]) && $0.value != .object([:]) })
    }

    private static func pairs(_ members: [String: JSONValue]) -> String {
        members.sorted { $0.key < $1.key }
            .map { "\($0.key)=\(String(decoding: CanonicalJSON.bytes(of: $0.value), as: UTF8.self))" }
            .joined(separator: " ")
    }
}
