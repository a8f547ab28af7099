import ClusterModel
import RunEngine

/// What a program of the control plane, in an image that a host has, says against flags.
///
/// With `--version` it reads all its flags and feature gates and then ends, without etcd and without opening a file that they name.
struct ProgramObjections: ChangingFact {
    static let name = "controlplane.objections"
    let command: RemoteCommand
    private let flags: [String]

    init(image: String, program: String, flags: [String]) {
        self.flags = flags
        command = RemoteCommand(Script.programObjections, [image, program] + flags)
    }

    /// By flag; nil if the image is not there, or its program cannot be run.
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
