import ClusterModel
import RunEngine

/// The output of a kubectl fact: tab-separated rows whose first column names the row's type, and a last line `end`.
struct KubernetesRows {
    let rows: [[String]]

    /// - Throws: `OperatorMessage` with kubectl's error if kubectl failed, `IncompleteAnswer` if the last line is missing.
    init(_ answer: ProbeBatch.Answer) throws {
        guard answer.exitCode == 0 else {
            let errorText = String(decoding: answer.errorOutput, as: UTF8.self)
            let why: String =
                switch answer.exitCode {
                case 124: "the API server took longer than kubectl was given"
                case 127: "there is no kubectl on this host"
                default: KubernetesAPI.complaint(errorText) ?? "kubectl ended with \(answer.exitCode)"
                }
            let isPassing = answer.exitCode == 124 || APIAnswer(isGood: false, text: why).isPassing
            throw OperatorMessage(.refused, why, next: APIAnswer.remedy).passing(if: isPassing)
        }
        var rows: [[String]] = []
        var list: (path: String, begin: Int)?
        // Split as bytes for speed: there may be tens of thousands of lines.
        for line in answer.output.split(separator: UInt8(ascii: "\n")) {
            let row = line.split(separator: UInt8(ascii: "\t"), omittingEmptySubsequences: false)
                .map { String(decoding: $0, as: UTF8.self) }
            guard row.count == 2, row[0] == "list" else {
                rows.append(row)
                continue
            }
            // The list was restarted, so drop its earlier rows.
            if let list, list.path == row[1] { rows.removeSubrange(list.begin...) }
            list = (row[1], rows.count)
        }
        guard rows.popLast() == ["end"] else { throw IncompleteAnswer(section: "end") }
        self.rows = rows
    }

    /// The rows of one type, without their first column; each has at least `columns` columns.
    func about(_ what: String, columns: Int) throws(IncompleteAnswer) -> [[String]] {
        var found: [[String]] = []
        for row in rows where row.first == what {
            guard row.count > columns else { throw IncompleteAnswer(section: what) }
            found.append(Array(row.dropFirst()))
        }
        return found
    }
}
