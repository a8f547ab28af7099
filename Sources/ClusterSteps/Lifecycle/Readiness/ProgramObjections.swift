import ClusterModel
import RunEngine

/// The errors that a control plane binary, from an image on a host, reports for a list of flags.
///
/// With `--version`, the binary parses all its flags and feature gates and then exits, without etcd and without opening any file they name.
struct ProgramObjections: ChangingFact {
    static let name = "controlplane.objections"
    let command: RemoteCommand
    private let flags: [String]

    init(image: String, program: String, flags: [String]) {
        self.flags = flags
        command = RemoteCommand(Script.programObjections, [image, program] + flags)
    }

    /// The errors by flag; nil if the image is missing, or its binary cannot be run.
    func parse(_ answer: ProbeBatch.Answer) throws -> [String: String]? {
        let output = try SectionedOutput(complete: answer)
        guard try output.line("asked") == "yes" else { return nil }
        var objections: [String: String] = [:]
        for line in try output.lines("objections") {
            guard let match = line.wholeMatch(of: /([0-9]+) (.*)/), let index = Int(match.1),
                flags.indices.contains(index)
            else { throw IncompleteAnswer(section: "objections") }
            let reason = match.2.firstMatch(of: #/ err="(.*)"/#)?.1 ?? match.2.trimmingPrefix("Error: ")
            objections[flags[index]] = reason.isEmpty ? "it gave no reason" : String(reason)
        }
        return objections
    }
}
