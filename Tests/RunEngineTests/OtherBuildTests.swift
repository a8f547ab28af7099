import ClusterModel
import Journal
import TestSupport
import Testing

@testable import RunEngine

@Suite("A run that another build began")
struct OtherBuildTests {
    private let trial = EngineTrial(.sample(masters: 1))

    /// A plan that sets x from 0 to 1, and relies on a fact that this build does not read.
    private func plan() async throws -> Plan {
        trial.hosts["master1"].values = ["x": "0"]
        let made = try await trial.plan(.toy([.toy(on: "master1", [.set("x", "1")])]))
        let text = String(decoding: try made.bytes(), as: UTF8.self)
        try #require(text.contains(#""fact":"toy.value""#))
        return try Plan.read(
            Array(text.replacing(#""fact":"toy.value""#, with: #""fact":"toy.gone""#).utf8),
            from: "plan"
        )
    }

    private func execute(
        _ plan: Plan,
        on journal: InMemoryJournal? = nil,
        ofAnother: Bool = true
    ) async throws -> ExitCode {
        var executor = trial.executor(for: plan, on: try journal ?? trial.journal(for: plan))
        executor.isPlanOfAnotherBuild = ofAnother
        return try await executor.execute().exitCode
    }

    @Test("goes on where a fact is no longer read; with the same build that is a stale plan")
    func factGone() async throws {
        let plan = try await plan()
        #expect(try await execute(plan, ofAnother: false) == .stale)
        #expect(try await execute(plan) == .done)
        #expect(trial.hosts["master1"].values["x"] == "1")
    }

    @Test("what could not be compared is decided again", arguments: [("forbidden", ExitCode.refused), ("1", .done)])
    func decidedAgain(value: String, code: ExitCode) async throws {
        let plan = try await plan()
        trial.hosts["master1"].values["x"] = value
        #expect(try await execute(plan) == code)
        #expect(trial.hosts.sentOnlyReads)
    }

    @Test("a fact that both builds read, and that has changed, still makes the plan stale")
    func changed() async throws {
        trial.hosts["master1"].values = ["x": "0"]
        let plan = try await trial.plan(.toy([.toy(on: "master1", [.set("x", "1")])]))
        trial.hosts["master1"].values["x"] = "5"
        #expect(try await execute(plan) == .stale)
    }

    @Test("records are compared in the fields that both have, and mappings inside them as a whole")
    func fields() {
        func swap(_ files: [String: JSONValue], _ more: [String: JSONValue] = [:]) -> JSONValue {
            .object(
                more.merging([
                    "units": .array([.object(more.merging(["name": .null]) { $1 })]), "files": .object(files),
                ]) { $1 }
            )
        }
        #expect(swap([:], ["old": .bool(true)]).agreesInCommonFields(with: swap([:], ["new": .bool(false)])))
        #expect(!swap([:], ["on": .bool(true)]).agreesInCommonFields(with: swap([:], ["on": .bool(false)])))
        #expect(!swap(["/a": .null]).agreesInCommonFields(with: swap([:])))
        #expect(!JSONValue.object(["kind": .null]).agreesInCommonFields(with: .object(["sha256": .null])))
        #expect(!JSONValue.object(["/a": .null]).agreesInCommonFields(with: .object(["/a": .null, "/b": .null])))
        #expect(!JSONValue.array([]).agreesInCommonFields(with: .array([.null])))
    }

    @Test("its operations are waited for, although their scripts were other ones", arguments: [true, false])
    func otherScripts(ofAnother: Bool) async throws {
        let plan = try await trial.plan(.toy([.toy(on: "master1", [.toy("add-twice", ["key": .string("k")])])]))
        let journal = try trial.journal(for: plan)
        let dying = CrashingJournal(journal, crashAfter: 1)
        await #expect(throws: JournalError.self) { try await trial.execute(plan, on: dying) }
        let begun = trial.hosts["master1"].operations
        try #require(begun.count == 2)
        trial.hosts["master1"].operations = begun.mapValues { .init(digest: "another script", state: $0.state) }
        let code = try await execute(plan, on: try trial.resumed(journal, of: plan), ofAnother: ofAnother)
        #expect(code == (ofAnother ? .done : .integrity))
        #expect(trial.hosts["master1"].effects == ["add k+first", "add k+second"])
    }
}
