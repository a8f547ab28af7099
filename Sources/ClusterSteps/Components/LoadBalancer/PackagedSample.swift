import ClusterModel
import RunEngine

/// Whether keepalived's configuration is still the sample that its package came with.
struct PackagedSample: Fact {
    static let name = "host.packaged-sample"

    let command: RemoteCommand

    init(_ path: String) { command = RemoteCommand(Script.packagedSample, [path]) }

    func parse(_ answer: ProbeBatch.Answer) throws -> Bool {
        try SectionedOutput(complete: answer).line("packaged") == "yes"
    }
}
