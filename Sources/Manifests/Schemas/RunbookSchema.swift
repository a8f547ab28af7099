import ClusterModel
import RunEngine

/// The keys of runbooks; Runbooks/README.md says more about each.
enum RunbookSchema {
    static func top(catalogue: any KindCatalogue) -> [SchemaField] {
        [
            SchemaField("format", .raw(["const": .integer(1)]), required: true, "The version of this format."),
            SchemaField("runbook", .text(pattern: "^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$"), required: true, "The name."),
            SchemaField("summary", .text, required: true, "One sentence for the list of runbooks."),
            SchemaField(
                "report",
                .words(Runbook.Report.allCases.map(\.rawValue)),
                "backup: its runs count for backup.ping and for the metrics of backup runs."
            ),
            SchemaField(
                "hops",
                .words(Runbook.Hops.allCases.map(\.rawValue)),
                "first: run only the first minor version, and start no run for the later ones."
            ),
            SchemaField("compareHealth", .boolean, "Whether a run fails if it leaves the cluster worse than before."),
            SchemaField("recovery", .boolean, "Whether a run fails unless the cluster is up at its end."),
            SchemaField(
                "needs",
                .list(.words(ClusterNeed.allCases.map(\.rawValue))),
                "How a cluster must be built; any other is refused."
            ),
            SchemaField(
                "inputs",
                .entries(.either([.mapping(input), .mapping(sharedInput)])),
                "The values that flags can set."
            ),
            SchemaField(
                "stages",
                .list(.either([.mapping(stage(catalogue: catalogue)), .mapping(checks(catalogue.allChecks))])),
                required: true,
                "In the order in which they run."
            ),
        ] + help
    }

    private static let help = [
        SchemaField("group", .text, "Its heading in the list of runbooks."),
        SchemaField("useWhen", .text, "When an operator should choose it."),
        SchemaField("impact", .text, "What clients notice, and what is lost."),
        SchemaField("description", .text, "What it does."),
        SchemaField("prerequisites", .list(.text), "What must be true before it starts."),
        SchemaField("instead", .list(.mapping(alternative)), "Other runbooks, and when they are the better choice."),
        SchemaField("examples", .list(.either([.text, .mapping(example)])), "Flags for rollbook run NAME."),
        SchemaField("failures", .list(.mapping(failure)), "What to do when it stops."),
        SchemaField("rollback", .text, "How to undo it."),
        SchemaField("seeAlso", .text, "A page or an address with more to read."),
    ]

    private static let alternative = [
        SchemaField("if", .text, required: true, "The situation."),
        SchemaField("run", .text, required: true, "The name of the other runbook."),
    ]

    private static let example = [
        SchemaField("flags", .text, "What follows the runbook's name."),
        SchemaField("purpose", .text, "What it is for."),
    ]

    private static let failure = [
        SchemaField("code", .either([.number(0...255), .list(.number(0...255))]), required: true, "The exit code."),
        SchemaField("cause", .text, required: true, "What has happened."),
        SchemaField("fix", .text, required: true, "What to do."),
    ]

    private static var sharedInput: [SchemaField] {
        [SchemaField("shared", .raw(["const": .bool(true)]), required: true, "Takes the shared input of this name.")]
            + input.filter { ["required", "default", "summary"].contains($0.key) }
    }

    static let input = [
        SchemaField("type", .words(InputReader.typeWords), required: true, "Which values it accepts."),
        SchemaField("required", .boolean, "Whether it must be set."),
        SchemaField("default", .raw([:]), "The value if it is not set."),
        SchemaField("choices", .list(.text), "The values of a choice, or of the items of strings."),
        SchemaField("among", .text, "A selector: the hosts that a host or hosts may name."),
        SchemaField("mayBeGone", .boolean, "Whether a host may also be one that the inventory no longer has."),
        SchemaField("removesHost", .boolean, "Whether the run is meant to remove this host from the cluster."),
        SchemaField("minimum", .raw(["type": .string("integer")]), "The least value of an integer."),
        SchemaField("summary", .text, "One sentence for the runbook's help."),
        SchemaField(
            "flag",
            .text(pattern: "^[a-z][a-z0-9]*(-[a-z0-9]+)*$"),
            "Its flag, if that does not follow from the name."
        ),
        SchemaField("shared", .raw(["const": .bool(false)]), "With true, it takes the shared input of this name."),
        SchemaField("formerly", .text, "An earlier name that still works."),
        SchemaField("leavesOut", .text, "The input whose hosts are left out, as by --without, when this one is set."),
        SchemaField(
            "laterHops",
            .text,
            "For a version several minor versions ahead: the input that gets the versions after the first."
        ),
    ]

    static func stage(catalogue: any KindCatalogue) -> [SchemaField] {
        let batch = SchemaShape.either([.number(1...10_000), .text(pattern: "^([1-9][0-9]?|100)%$")])
        let gates = SchemaShape.list(calls(catalogue.gateSignatures, mayBeBare: true))
        let steps = SchemaShape.list(calls(catalogue.stepSignatures, mayBeBare: false))
        return [
            SchemaField("name", .text, required: true, "Unique in the runbook."),
            SchemaField("include", .text, "Inserts the stages of another runbook here."),
            SchemaField(
                "purpose",
                .words(StagePurpose.allCases.map(\.rawValue)),
                "Only prepares for the other stages: skipped if none of them has anything to do."
            ),
            SchemaField("on", .text, "A selector of hosts."),
            SchemaField("serial", .either([batch, .list(batch)]), "Takes the hosts in batches."),
            SchemaField("per", .text, "A label of hosts; serial also counts for each of its values."),
            SchemaField("when", .text, "One ${inputs.…}; the stage is left out if that is empty or false."),
            SchemaField(
                "withPrevious",
                .boolean,
                "Runs the stage together with the one before, if neither changes a host."
            ),
            SchemaField("deferred", .boolean, "Decides the stage at its turn, for what earlier stages create."),
            SchemaField(
                "parallel",
                .either([.number(1...10_000), .raw(["const": .bool(true)])]),
                "All hosts at once, or at most this many."
            ),
            SchemaField(
                "onFailure",
                .words(RunbookStage.FailurePolicy.allCases.map(\.rawValue)),
                "After a failure, start nothing new, or go on with other hosts and stages."
            ),
            SchemaField(
                "maxFailures",
                .either([.number(1...10_000), .text(pattern: "^[1-9][0-9]?%$")]),
                "How many hosts may fail while the others go on."
            ),
            SchemaField("require", gates, "Conditions for starting the stage."),
            SchemaField("gate", gates, "Conditions to wait for after each batch."),
            SchemaField("steps", steps, "Run in order on each host."),
            SchemaField("takeOut", .list(duties(catalogue)), "What each host stops doing for the time of the steps."),
            SchemaField("compareHealth", .boolean, "Compares the cluster's health before and after each batch."),
            SchemaField("before", steps, "With takeOut: run on each host while it is still in service."),
        ]
    }

    private static func duties(_ catalogue: any KindCatalogue) -> SchemaShape {
        let signatures = (catalogue.takeOut?.duties ?? []).map { $0.signature(catalogue.stepSignatures) }
        let withParameters = signatures.map { duty in
            SchemaShape.mapping([SchemaField(duty.kind, .mapping(fields(of: duty)), required: true, duty.summary)])
        }
        return .either([.words(signatures.map(\.kind))] + withParameters)
    }

    private static func fields(of signature: KindSignature) -> [SchemaField] {
        signature.parameters.map { SchemaField($0.name, shape($0.type), required: $0.isRequired, $0.summary) }
    }

    private static func checks(_ signature: KindSignature) -> [SchemaField] {
        [SchemaField("checks", .words(["all"]), required: true, signature.summary)] + call(signature).dropFirst()
    }

    private static func calls(_ signatures: [String: KindSignature], mayBeBare: Bool) -> SchemaShape {
        let kinds = signatures.values.sorted { $0.kind < $1.kind }
        let bare = mayBeBare ? [SchemaShape.words(kinds.map(\.kind))] : []
        return .either(bare + kinds.map { .mapping(call($0)) })
    }

    private static func call(_ signature: KindSignature) -> [SchemaField] {
        let with = fields(of: signature)
        return [
            SchemaField("uses", .raw(["const": .string(signature.kind)]), required: true, signature.summary),
            SchemaField("with", .mapping(with), required: with.contains(where: \.isRequired), "Its parameters."),
        ]
    }

    private static func shape(_ type: ParameterType) -> SchemaShape {
        let reference = SchemaShape.text(pattern: "^\\$\\{inputs\\.[A-Za-z][A-Za-z0-9]*\\}$")
        return switch type {
        case .string: .word
        case .integer: .either([.raw(["type": .string("integer")]), reference])
        case .boolean: .either([.boolean, reference])
        case .duration: .either([.duration, reference])
        case .kubernetesVersion: .either([.text(pattern: "^v?[0-9]+\\.[0-9]+\\.[0-9]+$"), reference])
        case .choice(let words): .either([.words(words), reference])
        case .strings: .either([.list(.word), reference])
        case .script: .text
        }
    }
}
