import ClusterModel
import RemoteShell
import RunEngine
import TestSupport
import Testing

@testable import ClusterSteps

@Suite("The files that a kubelet reads, in a real shell")
struct KubeletFilesShellTests {
    @Test(
        "drop-ins count in the kubelet's order, in subfolders too, in upgrades and in preflight",
        arguments: [true, false]
    )
    func dropIns(isNamedInFile: Bool) async throws {
        let tree = try HostTree(try #require(HostName("worker1")))
        defer { tree.remove() }
        func read<F: Fact>(_ fact: F) async throws -> F.Value { try fact.parse(try await tree.run(fact.command)) }
        try tree.program(
            "systemctl",
            """
            case $* in
            *FragmentPath*) echo 'EnvironmentFiles=@/env (ignore_errors=yes)'; echo FragmentPath=@/kubelet.service; echo MainPID=41 ;;
            esac
            """
        )
        try tree.write("/kubelet.service", "ExecStartPre=/bin/x --config-dir=/wrong\nExecStart=/bin/kubelet $ARGS\n")
        try tree.write("/env", "ARGS=\"--config=@/own.yaml --config-dir \(isNamedInFile ? "@/conf.d" : "$FOLDER")\"\n")
        if !isNamedInFile { try tree.process(41, "kubelet", ["kubelet", "--config-dir=@/conf.d"]) }
        try tree.write("/own.yaml", "failCgroupV1: true\nfeatureGates: { A: true, B: true }")
        try tree.write("/conf.d/10-empty.conf", "# failCgroupV1: true\n")
        try tree.write("/conf.d/50.conf", "featureGates:\n  UserNamespacesPodSecurityStandards: true\n")
        try tree.write("/conf.d/60/late.conf", #"{"failCgroupV1":false,"featureGates":{"A":false}}"#)
        try tree.write("/conf.d/70.conf.bak", "failCgroupV1: true\nfeatureGates: { C: true }\n")

        let gates = try await read(KubeletFlags(ClusterPaths(), checkedBy: KubernetesVersion(1, 35, 5))).gates ?? [:]
        #expect(
            gates.mapValues { "\($0.value) \($0.file.dropFirst(tree.root.count))" } == [
                "A": "false /conf.d/60/late.conf", "B": "true /own.yaml",
                "UserNamespacesPodSecurityStandards": "true /conf.d/50.conf",
            ]
        )
        #expect(try await read(OperatingSystem()).kubeletAllowsCgroupV1)
    }

    @Test(
        "a checkpoint is removed for another policy, and under a static policy for other reservations",
        arguments: [
            ("Static", "kubeReserved:\n  memory: 2Gi\nmaxPods: 110\n", "memory\n"),
            ("None", "kubeReserved:\n  memory: 2Gi\nmaxPods: 110\n", ""),
            ("Static", "kubeReserved:\n  memory: 1Gi\nmaxPods: 90\n", ""),
            ("None", "cpuManagerPolicy: static\nkubeReserved:\n  memory: 1Gi\n", "cpu\n"),
        ]
    )
    func checkpoints(policy: String, new: String, removed: String) async throws {
        let tree = try HostTree(try #require(HostName("worker1")))
        defer { tree.remove() }
        try tree.write("/library", "\(Script.kubeletConfiguration)".replacing("/var/lib/", with: "@/var/lib/"))
        try tree.write("/var/lib/kubelet/config.yaml", "kubeReserved:\n  memory: 1Gi\nmaxPods: 110\n")
        try tree.write("/var/lib/kubelet/memory_manager_state", #"{"policyName":"\#(policy)"}"#)
        try tree.write("/new", new)
        let script: StaticString = """
            tree=$1; . "$tree/library"
            for manager in cpu memory; do ! is_checkpoint_outdated "$manager" "$tree/new" || echo "$manager"; done
            """
        #expect(try await tree.run(RemoteCommand(script, [tree.root])).text == removed)
    }
}
