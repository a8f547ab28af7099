import ClusterModel
import Foundation
import RemoteShell
import RunEngine
import TestSupport
import Testing

@testable import ClusterSteps

@Suite("Nodes with plain binaries")
struct PlainBinariesTests {
    /// What the script of `kubernetes.packages` prints for these rows.
    static func packages(_ rows: [String]) -> String {
        "[manager]\napt-get\n[packages]\n\(rows.asText)[kubeadm]\n[kubelet]\n[running]\n[current]\n[released]\n[end]\n"
    }

    static func sum(at url: String) -> String {
        "[answers]\n\(url) text \(String(repeating: "c4", count: 32))\n[end]\n"
    }

    private struct Folder: ReleaseFolders {
        let files: [String: String]

        func names(in folder: String) -> [String]? { ["v1.32.9", "v1.32.13", "v1.32.14-rc.0", "v1.33.1", "README"] }

        func open(_ path: String) throws -> any ByteSource {
            guard let text = files[path] else { throw OperatorMessage(.refused, "no file \(path)") }
            return Text(text: text)
        }
    }

    private struct Text: ByteSource {
        let text: String
        func read(upTo limit: Int) -> [UInt8] { Array(text.utf8.prefix(limit)) }
    }

    private func decided(
        _ kind: String,
        from place: String?,
        files: [String: String] = [:],
        stored: String = "",
        web: String = ""
    )
        async throws -> String
    {
        var cluster = Cluster.sample(masters: 1, workers: 1, loadBalancers: 0)
        cluster.binaries = place
        let trial = EngineTrial(cluster, registry: .shipped)
        PlanScene(runbook: "", cluster: cluster).set(trial)
        let rows = ["kubeadm", "kubelet"].map { "\($0) 1.31.14 free /opt/bin/\($0)" }
        trial.hosts["worker1"].answers[KubernetesPackages().command] = CommandResult(text: Self.packages(rows))
        trial.hosts["worker1"].answers[StoredBinaries().command] = CommandResult(
            text: "[machine]\naarch64\n[stored]\n\(stored)[end]\n"
        )
        trial.hosts["worker1"].responder = { _, script, arguments in
            guard script == "\(Script.releaseTexts)" else { return nil }
            return CommandResult(
                text: web.isEmpty ? Self.sum(at: arguments[0]) : "[answers]\n\(arguments[0]) \(web)\n[end]\n"
            )
        }
        var views = StepServices()
        views.add(Folder(files: files) as any ReleaseFolders)
        let call = StepCall(
            kind: kind,
            parameters: ["version": .string("1.32.13")],
            location: SourceLocation(file: kind, line: 1, column: 1)
        )
        let plan = try await trial.plan(.toy([.toy(on: "worker1", [call])]), views: views)
        #expect(trial.hosts.sentOnlyReads)
        return "\(try #require(plan.steps.last).decision)"
    }

    @Test("the plan names the source and the files, and refuses a source that lacks a binary or its sum")
    func plans() async throws {
        let kind = ConfigureRepository.kind
        #expect(
            try await decided(kind, from: nil).contains("get kubeadm, kubelet 1.32.13 from https://dl.k8s.io/release")
        )
        #expect(try await decided(kind, from: "http://mirror").contains("plain HTTP"))
        #expect(
            try await decided(kind, from: nil, web: "problem curl: (6) no such host").contains("set cluster.binaries")
        )
        #expect(try await decided(kind, from: nil, web: "text <html>").contains("does not have a SHA-256"))
        let kubelet = "/srv/v1.32.13/bin/linux/arm64/kubelet"
        let stored = "1.32.13 kubeadm\n"
        #expect(
            try await decided(kind, from: "/srv", files: [kubelet: ""], stored: stored).contains(
                "no file \(kubelet).sha256"
            )
        )
        let files = [kubelet: "", kubelet + ".sha256": String(repeating: "C4", count: 32) + "  kubelet\n"]
        #expect(try await decided(kind, from: "/srv", files: files, stored: stored).hasPrefix("change"))
        #expect(try await decided(UpgradeKubelet.kind, from: nil).contains("upgrade/1.32.13/kubelet /opt/bin/kubelet"))
    }

    /// It looks like a binary to the scripts, and the shell runs it.
    private static func kubelet(_ version: String) -> String { "#ELF\necho Kubernetes v\(version)\n" }

    private func node() throws -> UpgradeHostTree {
        let node = try UpgradeHostTree(master: false)
        for tool in ["install", "uname"] {
            try FileManager.default.createSymbolicLink(
                atPath: node.root + "/bin/" + tool,
                withDestinationPath: "/usr/bin/" + tool
            )
        }
        try node.program("df", "printf 'head\\ndisk 9000000 0 9000000\\n'")
        try node.program("dpkg-query", "[ \"$1\" = -S ] && [ -e @/state/owned ]")
        try node.program("systemctl", "case $* in *ExecStart*) echo '{ path=@/opt/kubelet ; argv[]=x }' ;; esac")
        try node.tree.write("/opt/kubelet", Self.kubelet("1.31.14"), mode: 0o755)
        return node
    }

    private func fetch(
        _ version: String,
        _ text: String,
        sum: String? = nil,
        on node: UpgradeHostTree
    ) async throws -> String {
        let command = RemoteCommand(Script.fetchBinary, [version, "kubelet", sum ?? Array(text.utf8).sha256, ""])
        return try await node.connection.run(command, input: .bytes(Array(text.utf8)), limits: .short).errorOutput.text
    }

    private func replace(with version: String, on node: UpgradeHostTree) async throws -> ProbeBatch.Answer {
        try await node.ask(
            RemoteCommand(
                Script.replaceBinaries,
                [UpgradeHostTree.run, "kubelet", version, node.root + "/opt/kubelet"]
            )
        )
    }

    @Test("only a file with the right sum and version is stored")
    func verified() async throws {
        let node = try node()
        defer { node.tree.remove() }
        let other = String(repeating: "c4", count: 32)
        #expect(
            try await fetch("1.32.13", Self.kubelet("1.32.13"), sum: other, on: node).contains(
                "does not have the SHA-256"
            )
        )
        #expect(try await fetch("1.32.13", Self.kubelet("1.32.12"), on: node).contains("is version 1.32.12"))
        #expect(node.names("/var/lib/rollbook-host/upgrade/1.32.13") == [])
        #expect(try await fetch("1.32.13", Self.kubelet("1.32.13"), on: node) == "")
        #expect(try await node.read(StoredBinaries()).stored == ["1.32.13 kubelet"])
    }

    @Test("the last three replaced binaries are kept, and one of them comes back without a source")
    func replaced() async throws {
        let node = try node()
        defer { node.tree.remove() }
        for version in ["1.32.1", "1.32.2", "1.32.3", "1.32.4"] {
            #expect(try await fetch(version, Self.kubelet(version), on: node) == "")
            #expect(try await replace(with: version, on: node).text == "was kubelet 1.31.14\n")
        }
        #expect(node.names("/var/lib/rollbook-host/binaries") == ["1.32.1", "1.32.2", "1.32.3"])
        try FileManager.default.removeItem(atPath: node.root + "/var/lib/rollbook-host/upgrade")
        #expect(try await fetch("1.32.2", "", sum: "", on: node) == "")
        #expect(try await replace(with: "1.32.2", on: node).exitCode == 0)
        let found = try await node.read(KubernetesPackages())
        #expect(
            found.version(of: "kubelet")?.description == "1.32.2"
                && found.file(of: "kubelet") == node.root + "/opt/kubelet"
        )
    }

    @Test("a wrapper script, or a file of another package, is neither listed nor replaced", arguments: [true, false])
    func foreign(isScript: Bool) async throws {
        let node = try node()
        defer { node.tree.remove() }
        try node.tree.write(
            isScript ? "/opt/kubelet" : "/state/owned",
            "#!/bin/sh\necho Kubernetes v1.31.14\n",
            mode: 0o755
        )
        let before = node.text("/opt/kubelet")
        #expect(try await fetch("1.32.13", Self.kubelet("1.32.13"), on: node) == "")
        #expect(try await !node.read(KubernetesPackages()).hasPlainBinaries)
        #expect(try await replace(with: "1.32.13", on: node).exitCode == 1 && node.text("/opt/kubelet") == before)
    }
}
