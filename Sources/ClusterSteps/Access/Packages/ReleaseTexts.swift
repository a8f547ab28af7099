import ClusterModel
import RunEngine

/// The first line of small files on a web server, as a host gets them; the host stops at the first failure.
struct ReleaseTexts: ChangingFact {
    static let name = "kubernetes.release-texts"
    let command: RemoteCommand

    init(_ urls: [String]) { command = RemoteCommand(Script.releaseTexts, urls) }

    enum Answer: Codable, Sendable, Hashable {
        case text(String)
        /// With curl's error.
        case problem(String)
        /// The host has no curl.
        case unknown
    }

    /// Returns the answers by URL.
    func parse(_ answer: ProbeBatch.Answer) throws -> [String: Answer] {
        var answers: [String: Answer] = [:]
        for row in try SectionedOutput(complete: answer).rows("answers") where row.count >= 2 {
            let rest = row.dropFirst(2).joined(separator: " ")
            answers[row[0]] = row[1] == "text" ? .text(rest) : row[1] == "problem" ? .problem(rest) : .unknown
        }
        return answers
    }
}
