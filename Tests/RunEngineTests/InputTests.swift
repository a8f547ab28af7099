import ClusterModel
import TestSupport
import Testing

@testable import RunEngine

@Suite("Inputs of a runbook")
struct InputTests {
    private let trial = EngineTrial()

    private func parameters(
        _ value: String,
        _ inputs: [RunbookInput] = [],
        given: [String: String] = [:]
    ) async throws
        -> [JSONValue?]
    {
        let plan = try await trial.plan(
            .toy(inputs: inputs, [.toy(on: "masters[:2]", [.set("x", value)])]),
            inputs: given
        )
        return plan.steps.map { $0.parameters["value"] }
    }

    @Test("${inputs.x} and ${host.x} are replaced, also several in one text")
    func substitution() async throws {
        let inputs = [
            RunbookInput(name: "v", type: .string), RunbookInput(name: "w", type: .string, defaultValue: "W"),
        ]
        #expect(
            try await parameters(
                "${inputs.v}-${inputs.w} on ${host.name}/${host.address}/${host.role}",
                inputs,
                given: ["v": "V"]
            )
                == [.string("V-W on master1/10.0.1.1/master"), .string("V-W on master2/10.0.1.2/master")]
        )
    }

    @Test("latest is pinned to the newest good backup, under either name, and only where a backup is asked for")
    func latestBackup() async throws {
        let (newest, older) = ("20261121T021500Z-9f3a12c4", "20261120T021500Z-42d87eb7")
        var backup = RunbookInput(name: "backup", type: .string)
        (backup.form, backup.formerName) = (.backupId, "set")
        let declared = [backup, RunbookInput(name: "tag", type: .string, defaultValue: "latest")]
        let whole = try WholeRunbook(.toy(inputs: declared, [])) { _ in .toy([]) }
        func pinned(_ given: [String: String], to newest: String?) async throws -> InputValues {
            var inputs = try InputValues(whole, given: given, in: trial.cluster, files: nil)
            try await inputs.pinBackups(of: whole) { _ in newest }
            return inputs
        }
        for name in ["backup", "set"] {
            let inputs = try await pinned([name: "latest"], to: newest)
            #expect(inputs.values == ["backup": newest, "tag": "latest"])
            #expect(inputs.asGiven == [name: newest, "tag": "latest"])
        }
        #expect(try await pinned(["backup": older], to: newest).values["backup"] == older)
        #expect(try await pinned(["backup": older], to: nil).values["backup"] == older)
        let none = await #expect(throws: OperatorMessage.self) { try await pinned(["backup": "latest"], to: nil) }
        #expect(none?.code == .refused)
    }

    @Test("a value that looks like a reference stays a value")
    func noSecondRound() async throws {
        let inputs = [RunbookInput(name: "v", type: .string)]
        #expect(
            try await parameters("${inputs.v}", inputs, given: ["v": "${host.name}$(id)"])[0]
                == .string("${host.name}$(id)")
        )
    }

    @Test("a value of another type than text becomes that type")
    func typed() async throws {
        let plan = try await trial.plan(
            .toy(
                inputs: [RunbookInput(name: "f", type: .boolean)],
                [
                    .toy(
                        on: "masters[0]",
                        [.toy("add", ["key": .string("k"), "entry": .string("e"), "fails": .string("${inputs.f}")])]
                    )
                ]
            ),
            inputs: ["f": "true"]
        )
        #expect(plan.steps[0].parameters["fails"] == .bool(true))
    }

    @Test(
        "an input that is missing, unknown or of the wrong type is a usage error and nothing is contacted",
        arguments: [
            ([:], "needs this input"), (["n": "x"], "is not a whole number, such as 3"),
            (["n": "007"], "is not a whole number"),
            (["n": "1", "m": "2"], "no such input"), (["n": "1", "nn": "2"], "did you mean 'n'"),
        ]
    )
    func usage(given: [String: String], reason: String) async throws {
        let inputs = [RunbookInput(name: "n", type: .integer, isRequired: true)]
        let error = await #expect(throws: OperatorMessage.self) {
            try await parameters("${inputs.n}", inputs, given: given)
        }
        #expect(error?.code == .usage)
        #expect(error?.description.contains(reason) == true, "\(String(describing: error))")
        #expect(trial.hosts.calls.isEmpty)
    }

    @Test("a version may be written as kubectl prints it, given or as the default; steps get the three numbers")
    func versions() throws {
        let inputs = [RunbookInput(name: "to", type: .kubernetesVersion, defaultValue: "v1.31.4")]
        #expect(try InputValues(declared: inputs, given: ["to": "v1.32.13"]).values == ["to": "1.32.13"])
        #expect(try InputValues(declared: inputs, given: [:]).values == ["to": "1.31.4"])
    }

    @Test(
        "a value of another type is refused with an example, and a default of the runbook is not blamed on the caller"
    )
    func examples() {
        func refusal(_ type: ParameterType, _ value: String, isDefault: Bool = false) -> String? {
            let input = RunbookInput(name: "n", type: type, defaultValue: isDefault ? value : nil)
            return #expect(throws: OperatorMessage.self) {
                try InputValues(declared: [input], given: isDefault ? [:] : ["n": value])
            }.map { "\($0.place ?? ""): \($0.event)" }
        }
        #expect(
            refusal(.kubernetesVersion, "latest")
                == "--set n: 'latest' is not a valid Kubernetes version, such as 1.32.4"
        )
        #expect(refusal(.duration, "soon") == "--set n: 'soon' is not a valid duration, such as 90s, 10m or 2h")
        #expect(refusal(.choice(["a", "b"]), "c") == "--set n: 'c' is not one of a, b")
        #expect(
            refusal(.boolean, "yes", isDefault: true) == "the runbook's default of n: 'yes' is not true or false"
        )
    }

    @Test("an input may choose the hosts of a stage", arguments: ["master2", "workers", "masters[1:]"])
    func choosesHosts(given: String) async throws {
        let inputs = [RunbookInput(name: "member", type: .string, isRequired: true)]
        let plan = try await trial.plan(
            .toy(inputs: inputs, [.toy(on: "${inputs.member}", [.set("k", "v")])]),
            inputs: ["member": given]
        )
        let expected = try HostSelector(given).hosts(in: trial.cluster).map(\.name)
        #expect(plan.steps.map(\.host) == expected && !expected.isEmpty)
    }

    @Test("an input that names no host is a usage error that names the nearest, and nothing is contacted")
    func choosesNobody() async throws {
        let inputs = [RunbookInput(name: "member", type: .string, isRequired: true)]
        let runbook = Runbook.toy(inputs: inputs, [.toy(on: "${inputs.member}", [.set("k", "v")])])
        for given in ["mastr2", "master 2", ""] {
            let error = await #expect(throws: OperatorMessage.self) {
                try await trial.plan(runbook, inputs: ["member": given])
            }
            #expect(error?.code == .usage && error?.code.rawValue == 2)
            if !given.isEmpty { #expect(error?.event.contains("did you mean 'master2'?") == true) }
        }
        // What its author wrote is not for the caller to fix.
        let error = await #expect(throws: OperatorMessage.self) {
            try await trial.plan(.toy([.toy(on: "mastr2", [.set("k", "v")])]))
        }
        #expect(error?.code == .invalidInput)
        #expect(trial.hosts.calls.isEmpty)
    }

    @Test("a stage's hosts cannot depend on the host that a step is on")
    func hostInSelector() async throws {
        let error = await #expect(throws: OperatorMessage.self) {
            try await trial.plan(.toy([.toy(on: "${host.name}", [.set("k", "v")])]))
        }
        #expect(error?.code == .invalidInput)
        #expect(trial.hosts.calls.isEmpty)
    }

    @Test(
        "a reference to nothing, or one that is not closed, is refused",
        arguments: ["${inputs.z}", "${host.rack}", "a${"]
    )
    func dangling(text: String) async throws {
        let error = await #expect(throws: OperatorMessage.self) { try await parameters(text) }
        #expect(error?.code == .invalidInput)
    }

    @Test(
        "texts are accepted as values of a type exactly in its canonical form",
        arguments: [
            (ParameterType.integer, ["0", "-5", "42"], ["", "01", "+1", "1.0", " 1", "0x1", "9223372036854775808"]),
            (.boolean, ["true", "false"], ["yes", "True", "1", ""]),
            (
                .duration, ["0s", "90s", "10m", "2h", "1d"],
                ["", "s", "1", "01m", "-1s", "1.5h", "1w", "1m30s", "9223372036854775807d"]
            ),
            (
                .kubernetesVersion, ["1.31.14", "v1.31.14"],
                [
                    "1.31", "v1.31", "vv1.31.1", "V1.31.1", "v", "1.31.01", "1.31.x", "1..1", "-1.0.0", "+1.0.0",
                    "1.31.1-rc.0",
                ]
            ),
            (.choice(["a", "b"]), ["a"], ["c", ""]), (.string, ["", "anything"], []),
        ]
    )
    func canonical(type: ParameterType, good: [String], bad: [String]) {
        for text in good { #expect(type.accepts(text), "\(text)") }
        for text in bad { #expect(!type.accepts(text), "\(text)") }
    }
}
