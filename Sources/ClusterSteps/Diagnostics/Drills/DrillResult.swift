package import ClusterModel
import RunEngine

/// What one drill measured; times are in milliseconds.
struct DrillResult: Codable, Sendable {
    struct Client: Codable, Sendable {
        /// `new` or `kept` connections, `reads` or `writes`.
        let connection: String
        let requests: String
        let sent: Int64
        let failed: Int64
        /// The longest time between two answers.
        let gap: Int64

        /// Reads the lines of `drill-clients.py`.
        static func all(in text: String) -> [Self] {
            text.lines.map(\.words).compactMap { row in
                let numbers = row.compactMap { Int64($0) }
                return row.count == 5 && numbers.count == 3
                    ? Self(connection: row[0], requests: row[1], sent: numbers[0], failed: numbers[1], gap: numbers[2])
                    : nil
            }
        }
    }

    enum Verdict: String, Codable { case pass = "PASS", fail = "FAIL", aborted = "FAIL (aborted)" }

    let fault: Fault
    let host: HostName
    let clients: [Client]
    let verdict: Verdict
    let note: String
    let details: [String]

    /// A host that needs longer after the end of its fault is named in the verdict: the cluster has no spare one meanwhile.
    private static let usualRecovery = Duration.seconds(60)

    /// `course` says which hosts held the VIP and led etcd; `earlier` has the results of earlier runs, newest first.
    init(
        _ fault: Fault,
        on host: HostName,
        _ clients: [Client],
        _ policy: DrillPolicy,
        course: String,
        recovery: Duration,
        earlier: [Self]
    ) {
        self.fault = fault
        self.host = host
        self.clients = clients
        let new = clients.gap("new")
        let kept = clients.gap("kept")
        verdict =
            new > policy.limit
            ? .aborted : clients.count == 4 && new <= policy.budget && kept <= policy.keptBudget ? .pass : .fail
        let costs = [("new", policy.budget), ("kept", policy.keptBudget)].map { connection, budget in
            let parts = clients.filter { $0.connection == connection }.map {
                "\($0.requests) \(Self.seconds($0.gap)) (\($0.failed) of \($0.sent) failed)"
            }
            return "gap for \(connection) connections (budget \(budget / 1000) s): \(parts.listed)"
        }
        let trend = earlier.filter { $0.fault == fault }.prefix(5).map { Self.seconds($0.clients.gap("new")) }
        let warning =
            recovery > Self.usualRecovery ? "; warning: healthy only \(recovery.brief) after the fault's end" : ""
        note = "\(verdict.rawValue) \(fault) on \(host) (gap \(Self.seconds(new))\(warning))"
        details = (costs + [course] + (trend.isEmpty ? [] : ["earlier gaps: \(trend.listed)"])).map {
            "\(fault): \($0)"
        }
    }

    static func seconds(_ milliseconds: Int64) -> String { "\(Double((milliseconds + 5) / 10) / 100) s" }
}

extension [DrillResult.Client] {
    func gap(_ connection: String) -> Int64 { filter { $0.connection == connection }.map(\.gap).max() ?? 0 }
}

/// The runs recorded on the admin machine, which the composition root provides.
package protocol EarlierOutputs: Sendable {
    /// The outputs of all steps in the last runs of a runbook before `run`, the newest run first.
    func outputs(of runbook: String, on cluster: ClusterID, before run: RunID) -> [JSONValue]
}

extension StepContext {
    /// The drills of this run so far.
    func drills() throws -> [DrillResult] {
        try results(of: DrillFault.kind).compactMap { try? $0.output.decode(DrillResult.self) }
    }
}
