import ClusterModel
import Foundation
import RemoteShell
import RunEngine
import TestSupport
import Testing

@testable import ClusterSteps

@Suite("What a session discovers once, in a real shell")
struct DiscoveryShellTests {
    private let host: HostTree
    private let memory = SessionMemory()

    init() throws { host = try HostTree(try #require(HostName("master1"))) }

    private func read(_ probes: RemoteCommand...) async throws -> [String] {
        let batch = ProbeBatch(probes, discovered: memory.discovered)
        let result = try await host.run(batch.command)
        memory.keep(batch.discovered(in: result.output))
        return batch.answers(output: result.output, errorOutput: result.errorOutput).map { $0?.text ?? "no answer" }
    }

    private func startEtcd(named name: String, at ticks: Int) throws {
        try host.process(4711, "etcd", ["etcd", "--name=\(name)"])
        try host.write("/proc/4711/stat", "4711 (etcd) S" + String(repeating: " 0", count: 18) + " \(ticks) 0\n")
    }

    private func etcdName() async throws -> String? {
        let printed = try await read(EtcdStatus(pki: host.root + "/etc/kubernetes/pki").command)
        return printed[0].lines.first { $0.hasPrefix("name ") }?.words.last
    }

    enum Change: CaseIterable { case nothing, restart, manifest, end }

    @Test("etcd is searched for again only if its process or its files have changed", arguments: Change.allCases)
    func etcd(change: Change) async throws {
        defer { host.remove() }
        try host.program("etcdctl", ":")
        try host.program("systemctl", ":")
        try startEtcd(named: "old", at: 100)
        #expect(try await etcdName() == "old")
        // No real process changes its flags, so the new name shows a new search.
        try startEtcd(named: "new", at: change == .restart ? 200 : 100)
        if change == .manifest { try host.write("/etc/kubernetes/manifests/etcd.yaml", "    - --data-dir=/other\n") }
        if change == .end { try FileManager.default.removeItem(atPath: host.root + "/proc/4711") }
        #expect(try await etcdName() == [.nothing: "old", .restart: "new"][change])
    }

    @Test("a command outside of a batch gets an earlier result only if it still holds", arguments: [false, true])
    func singleCommand(isRestarted: Bool) async throws {
        defer { host.remove() }
        try host.program("etcdctl", ":")
        try host.program("systemctl", ":")
        try startEtcd(named: "old", at: 100)
        #expect(try await etcdName() == "old")
        try startEtcd(named: "new", at: isRestarted ? 200 : 100)
        let status = EtcdStatus(pki: host.root + "/etc/kubernetes/pki").command
        let printed = try await host.run(status.recalling(memory.discovered)).text
        #expect(printed.lines.contains(isRestarted ? "name new" : "name old"), "\(printed)")
    }

    @Test("an etcdctl that cannot be started is no finding about etcd", arguments: [false, true])
    func brokenEtcdctl(isBroken: Bool) async throws {
        defer { host.remove() }
        let status = #"[{"Endpoint":"","Status":{"header":{"cluster_id":1,"member_id":2},"version":"3.6.8"}}]"#
        try host.program("etcdctl", isBroken ? "exit 126" : "echo '\(status)'")
        try host.program("systemctl", ":")
        try startEtcd(named: "one", at: 100)

        let fact = EtcdStatus(pki: host.root + "/etc/kubernetes/pki")
        let batch = ProbeBatch([fact.command])
        let result = try await host.run(batch.command)
        let answer = try #require(batch.answers(output: result.output, errorOutput: result.errorOutput)[0])
        let value = try fact.parse(answer)
        #expect(value.version == (isBroken ? "" : "3.6.8"))
        #expect((value.couldNotLook == true) == isBroken)
    }

    private func flags(of pod: String) -> RemoteCommand {
        let script: StaticString = #"read_flags "$1"; echo "flags: $flags_of_pod""#
        return RemoteCommand([Script.manifestFlags, script], [host.root + "/kube dir/manifests/\(pod).yaml"])
            .using(.flags(in: host.root + "/kube dir"))
    }

    @Test("the control plane's manifests are read once in each batch, and any other when it is needed")
    func manifests() async throws {
        defer { host.remove() }
        try host.program("awk", #"printf . >>@/starts; exec /usr/bin/awk "$@""#)
        let pods = ["etcd", "kube-apiserver", "other"]
        for batch in 1...2 {
            for pod in pods { try host.write("/kube dir/manifests/\(pod).yaml", "- a\n- --\(pod)=\(batch)\n- --last") }
            let printed = try await read(flags(of: pods[0]), flags(of: pods[1]), flags(of: pods[2]))
            #expect(printed == pods.map { "flags: --\($0)=\(batch)\n" })
            #expect(starts == 2 * batch)
        }
        #expect(memory.discovered.isEmpty)
    }

    @Test("a manifest that could not be read does not count as one without flags")
    func unreadManifest() async throws {
        defer { host.remove() }
        try host.program("awk", "exit 2")
        try host.write("/kube dir/manifests/etcd.yaml", "- --name=a\n")
        #expect(try await read(flags(of: "etcd")) == [""])
        try host.write("/kube dir/manifests/kube-apiserver.yaml", "- --encryption-provider-config=/keys\n")
        for script in [Script.encryptionFile, Script.sharedFiles] {
            let folder = host.root + "/kube dir"
            #expect(try await host.run(RemoteCommand(script, [folder, folder])).exitCode == 9)
        }
    }

    @Test("a manifest that is moved away while it is read counts as absent")
    func movedManifest() async throws {
        defer { host.remove() }
        try host.program("awk", #"rm "$2"; exit 2"#)
        try host.write("/kube dir/manifests/other.yaml", "- --name=a\n")
        #expect(try await read(flags(of: "other")) == ["flags: \n"])
    }

    private var version: RemoteCommand {
        RemoteCommand([Script.programVersion, "program_version kubelet"]).using(.versions)
    }

    private var starts: Int { (try? String(contentsOfFile: host.root + "/starts", encoding: .utf8))?.count ?? 0 }

    @Test("a binary is asked for its version once, and again after it was replaced")
    func binary() async throws {
        defer { host.remove() }
        try host.program("timeout", #"shift; [ "$1" != kubelet ] || printf . >>@/starts; echo "$1 $(cat @/version)""#)
        for (count, text) in ["v1", "v2"].enumerated() {
            try host.write("/version", text)
            try host.write("/bin/kubelet", "\u{7F}ELF\(text)", mode: 0o755)
            for _ in 1...2 { #expect(try await read(version, version) == ["kubelet \(text)\n", "kubelet \(text)\n"]) }
            #expect(starts == count + 1)
        }
    }

    @Test("a script in place of a binary is asked in every batch")
    func wrapper() async throws {
        defer { host.remove() }
        try host.program("kubelet", "cat @/version")
        for text in ["v1\n", "v2\n"] {
            try host.write("/version", text)
            #expect(try await read(version) == [text])
        }
    }

    @Test("a failed discovery gives the probes nothing, and one that is not kept stays on the host")
    func failure() async throws {
        defer { host.remove() }
        let failing = Discovery("found_a", "echo half; exit 1", isKept: true)
        let secret = Discovery("found_b", #"echo "$1""#, ["password"], isKept: false)
        let probe = RemoteCommand(#"echo "$1 ${#found_a} ${#found_b}""#, ["own"]).using(failing, secret)
        #expect(try await read(probe) == ["own 0 8\n"])
        #expect(memory.discovered == [failing: ""])
    }
}
