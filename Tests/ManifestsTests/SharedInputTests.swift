import ClusterSteps
import RunEngine
import Testing

@testable import Manifests

@Suite("Shared inputs, flags and help in a runbook")
struct SharedInputTests {
    private func text(_ head: String) -> [UInt8] {
        Array("format: 1\nrunbook: mine\nsummary: s\n\(head)\nstages: [{ name: One, include: other }]\n".utf8)
    }

    @Test("a shared input has the common type, flag and default, unless the runbook gives its own")
    func shared() throws {
        let head =
            "inputs: { needs: { shared: true }, drainTimeout: { shared: true, default: 1h }, backup: { shared: true, required: true } }"
        let inputs = try RunbookLoader.load(text(head), path: "x", catalogue: StepRegistry.shipped).inputs
        #expect(inputs.map(\.usage) == ["--min-time-left DURATION", "--drain-timeout DURATION", "--backup ID"])
        #expect(inputs.map(\.defaultValue) == ["30m", "1h", nil] && inputs.map(\.isRequired) == [false, false, true])
    }

    @Test(
        "mistakes are refused",
        arguments: [
            ("inputs: { drainTimout: { shared: true } }", "did you mean 'drainTimeout'?"),
            ("inputs: { needs: { shared: true, default: soon } }", "inputs.needs.default"),
            ("inputs: { needs: { shared: true, type: string } }", "unknown key 'type'"),
            ("inputs: { a: { type: string, flag: --b } }", "without the leading dashes"),
            ("inputs: { a: { type: string, flag: quiet } }", "--quiet has another meaning"),
            ("inputs: { a: { type: string, flag: b }, b: { type: string } }", "--b has another meaning"),
            ("failures: [{ cause: a, fix: b }]", "key 'code' is missing"),
            ("instead: [{ if: a }]", "key 'run' is missing"),
            ("examples: [{ flag: a }]", "did you mean 'flags'?"),
        ]
    )
    func refused(head: String, words: String) {
        let said = describe(runbook: text(head), path: "x")
        #expect(said.contains("error: ") && said.contains(words), "\(said)")
    }
}
