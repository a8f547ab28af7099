import ClusterModel
import RunEngine

extension StepContext {
    /// Runs `kubeadm init` or `join` once, and returns how long it took, as text.
    ///
    /// What an earlier attempt of this run left is removed first, and nothing else ever is.
    /// `prepare` gets true if there are such leftovers, and returns the files that kubeadm needs, by name.
    func kubeadm(
        _ arguments: [String],
        ignoring: [String],
        prepare: (Bool) async throws -> [String: String]
    ) async throws -> String {
        let leftovers = try await facts.leftovers(on: target.name)
        try leftovers.requireEmpty(besides: run)
        let isOwn = leftovers.run == run.text
        if !isOwn || leftovers.attempt != "\(attempt)" && !leftovers.isDone {
            try await claim("preparing")
            let files = try await prepare(isOwn && !leftovers.files.isEmpty)
            if let patches = try await KubeadmPatches(for: target, freshFacts()), let source = patches.source {
                try await copy([patches.folder], from: source)
            }
            try await output(
                of: RemoteCommand(Script.unpackFiles),
                input: FileTexts.packed(
                    files.reduce(into: [:]) { $0["\(KubeadmDocuments.folder)/\($1.key)"] = $1.value }
                )
            )
            try await claim("\(attempt)")
        }
        let flags = ignoring.isEmpty ? [] : ["--ignore-preflight-errors=" + ignoring.joined(separator: ",")]
        return try await guarded(RemoteCommand(Script.runKubeadm, arguments + flags), deadline: .minutes(20)).text.lines
            .last ?? ""
    }

    func resetNode() async throws {
        try await output(
            of: cluster.paths.command(Script.resetNode, [cluster.paths.etcdData, "\(run).\(attempt)", "attempt"]),
            deadline: .minutes(10)
        )
    }

    /// Records on the host that this run found it empty.
    func claim(_ attempt: String) async throws {
        try await output(
            of: RemoteCommand(Script.unpackFiles),
            input: FileTexts.packed(["/var/lib/rollbook-host/node-claim": "\(run) \(attempt)\n"])
        )
    }
}
