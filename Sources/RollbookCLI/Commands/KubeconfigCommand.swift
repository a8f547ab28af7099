import ArgumentParser
import ClusterModel
import ClusterSteps
import RunEngine

/// `kubeconfig`: a short-lived kubeconfig for the operator; changes nothing on the hosts.
struct KubeconfigCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "kubeconfig",
        abstract: "Get a short-lived kubeconfig for the cluster's endpoint; changes nothing.",
        discussion: "A master's kubeadm issues it. A certificate cannot be revoked, so keep its lifetime short."
    )

    @OptionGroup var cluster: ClusterOptions
    @Option(help: ArgumentHelp("How long it is valid: 10m to 7d.", valueName: "duration")) var lifetime = "8h"
    @Option(help: ArgumentHelp("The name in RBAC and the audit log (else rollbook:YOUR_LOGIN).", valueName: "name"))
    var user: String?
    @Option(help: ArgumentHelp("Its group (else kubeadm:cluster-admins); may be repeated.", valueName: "name"))
    var group: [String] = []
    @Option(help: ArgumentHelp("Store it as this new file, with mode 0600 (else it is printed).", valueName: "file"))
    var output: String?

    func validate() throws {
        guard cluster.state.format == .text || output != nil else {
            throw ValidationError("--format json describes the kubeconfig without containing it, so it needs --output")
        }
        for name in group + [user].compactMap(\.self) where name.wholeMatch(of: /[\w][\w:@.+\/ -]{0,63}/) == nil {
            throw ValidationError("'\(name)' is not a name of up to 64 letters, digits, blanks and _ : @ . + / -")
        }
    }

    func run() async throws {
        guard let span = parseDuration(lifetime), (Duration.minutes(10) ... .days(7)).contains(span) else {
            throw OperatorMessage(
                .usage,
                at: "--lifetime \(lifetime)",
                "is not a duration from 10m to 7d",
                next: "write 30m, 8h or 2d"
            )
        }
        let surroundings = try Surroundings.current()
        let context = try ClusterContext.load(cluster, surroundings)
        let name = user ?? String("rollbook:\(surroundings.user)".prefix(64))
        let groups = group.isEmpty ? [OperatorKubeconfig.administrators] : group
        let end = UTCMoment(seconds: surroundings.time.now.seconds + span.components.seconds)
        let facts = FactCache(cluster: context.cluster, connections: context.connections, parallel: context.parallel)
        let issued = try await OperatorKubeconfig(
            user: name,
            groups: groups,
            lifetime: span,
            facts.reader(of: context.cluster),
            over: context.connections
        )
        await context.connections.close()

        guard let path = output.map(surroundings.absolute) else { return try Terminal.machineAnswer(issued.text) }
        try PrivateFile.create(at: path, Array(issued.text.utf8))
        switch cluster.state.format {
        case .text:
            Terminal.answer("\(path): \(name) in \(groups.joined(separator: ", ")) at \(issued.server), until \(end)")
        case .json:
            try JSONAnswer.print(
                .object([
                    "file": .string(path), "user": .string(name), "groups": .array(groups.map(JSONValue.string)),
                    "server": .string(issued.server), "issuer": .string(issued.issuer.text), "until": .string("\(end)"),
                ])
            )
        }
    }
}
