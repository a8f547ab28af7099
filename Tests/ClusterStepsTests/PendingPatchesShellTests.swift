import ClusterModel
import RemoteShell
import RunEngine
import TestSupport
import Testing

@testable import ClusterSteps

@Suite("Which updates are patches, with the real apt")
struct PendingPatchesShellTests {
    private static func packages(_ versions: [String: String], more: String) -> String {
        versions.map { "Package: \($0)\nVersion: \($1)\nArchitecture: all\nMaintainer: x\nDescription: x\n\(more)\n\n" }
            .joined()
    }

    private static func pending(in tree: HostTree, from suites: [String]) async throws -> PendingPatches.Value {
        try tree.write("/apt/sources.list", suites.map { "deb [trusted=yes] file:@/\($0) ./" }.asText)
        try tree.write(
            "/apt.conf",
            #"Dir::Etc "@/apt"; Dir::State::status "@/dpkg/status"; APT::Sandbox::User "root";"# + "\n"
        )
        for program in ["apt-get", "apt-cache", "apt-config", "apt-mark"] {
            try tree.program(program, #"APT_CONFIG=@/apt.conf exec /usr/bin/\#(program) "$@""#)
        }
        try tree.program("dpkg-query", #"exec /usr/bin/dpkg-query --admindir @/dpkg "$@""#)
        // This machine's own lists are not needed.
        try tree.program("cp", "exit 0")
        return try PendingPatches().parse(try await tree.run(PendingPatches().command))
    }

    @Test("a security update that `apt-get upgrade` keeps back is installed, or else named")
    func keptBack() async throws {
        let tree = try HostTree(try #require(HostName("worker1")))
        defer { tree.remove() }
        let free = [
            "kernel": "1", "base": "1", "clashing": "1", "victim": "1", "dependent": "1", "tool": "1", "kubelet": "1",
            "docker": "1", "containerd": "1",
        ]
        try tree.write(
            "/dpkg/status",
            Self.packages(free, more: "Status: install ok installed")
                + Self.packages(["frozen": "1"], more: "Status: hold ok installed")
        )
        let relations = [
            "kernel": "Depends: kernel-2", "kernel-2": "Recommends: missing", "base": "Section: x",
            "clashing": "Conflicts: victim", "dependent": "Depends: frozen (>= 2)", "frozen": "Section: x",
            "tool": "Depends: kubelet (>= 2)", "kubelet": "Section: x", "docker": "Depends: containerd (>= 2)",
            "containerd": "Section: x",
        ]
        let offers = relations.map { Self.packages([$0: "2"], more: "\($1)\nFilename: x.deb\nSize: 1") }
        try tree.write("/trixie-security/Packages", offers.joined())
        let found = try await Self.pending(in: tree, from: ["trixie-security"])
        #expect(found.packages == ["base 2", "kernel 2"])
        #expect(
            found.blocked == ["clashing 2", "dependent 2", "docker 2", "tool 2"] && found.withheld == ["containerd 2"]
        )

        // The run asks apt with other options than the plan, and has to find the same.
        try tree.write("/apt/lists/partial/empty", "")
        try tree.write("/apt/apt.conf.d/lists", #"Dir::State::lists "@/apt/lists"; Dir::Cache "@/apt";"# + "\n")
        try tree.program(
            "apt-get",
            #"case $* in *Lock::Timeout*) echo "$*" ;; *) APT_CONFIG=@/apt.conf exec /usr/bin/apt-get "$@" ;; esac"#
        )
        try tree.program("crictl", "exit 0")
        let run = try await tree.run(RemoteCommand(Script.patchHost))
        #expect(run.exitCode == 0 && run.text.hasSuffix(" install base kernel\n"), "\(run.text)")
        #expect(PatchHost.updatesLeft(in: run.text) == (found.blocked + found.withheld).sorted())
    }

    @Test(
        "a security update counts behind a later ordinary one, and containerd neither changes its major nor skips a minor",
        arguments: ["1.7.2", "2.0.5"]
    )
    func hiddenAndWithheld(containerd: String) async throws {
        let tree = try HostTree(try #require(HostName("worker1")))
        defer { tree.remove() }
        let installed = ["hidden": "1.0", "ordinary": "1.0", "fixed": "1.1", "containerd": containerd, "runc": "1.1"]
        try tree.write("/dpkg/status", Self.packages(installed, more: "Status: install ok installed"))
        let suites = [
            "noble-security": ["hidden": "1.1", "fixed": "1.1", "containerd": "2.2.1"],
            "noble-updates": ["hidden": "1.2", "ordinary": "1.2", "fixed": "1.2", "runc": "1.3"],
        ]
        for (suite, versions) in suites {
            try tree.write("/\(suite)/Packages", Self.packages(versions, more: "Filename: x.deb\nSize: 1"))
        }
        let found = try await Self.pending(in: tree, from: Array(suites.keys))
        #expect(found.packages == ["hidden 1.2", "runc 1.3"] && found.withheld == ["containerd 2.2.1"])
        #expect(found.hasSecuritySource)
    }

    @Test(
        "a repository that cannot be read is an error, unless it is that of Kubernetes",
        arguments: [("core:/stable:/v1.33/deb", true), ("addons:/cri-o:/stable:/v1.33/deb", false), ("other", false)]
    )
    func unreadable(repository: String, isIgnored: Bool) async throws {
        let tree = try HostTree(try #require(HostName("worker1")))
        defer { tree.remove() }
        try tree.write("/dpkg/status", Self.packages(["base": "1"], more: "Status: install ok installed"))
        try tree.write("/trixie-security/Packages", Self.packages(["base": "2"], more: "Filename: x.deb\nSize: 1"))
        do {
            let found = try await Self.pending(in: tree, from: [repository, "trixie-security"])
            #expect(isIgnored && found.packages == ["base 2"])
        } catch {
            #expect(!isIgnored && "\(error)".contains(repository), "\(error)")
        }
    }

    @Test("a repository of Kubernetes without a signature hides no other that cannot be read")
    func twoUnreadable() async throws {
        let tree = try HostTree(try #require(HostName("worker1")))
        defer { tree.remove() }
        try tree.write("/dpkg/status", Self.packages(["base": "1"], more: "Status: install ok installed"))
        try tree.write("/trixie-security/Packages", Self.packages(["base": "2"], more: "Filename: x.deb\nSize: 1"))
        try tree.write("/core:/stable:/v1.33/deb/Release", "Date: Sat, 01 Jan 2022 00:00:00 UTC\n")
        try tree.write("/apt/sources.list.d/kubernetes.list", "deb file:@/core:/stable:/v1.33/deb ./\n")
        #expect(try await Self.pending(in: tree, from: ["trixie-security"]).packages == ["base 2"])
        let error = await #expect(throws: (any Error).self) {
            try await Self.pending(in: tree, from: ["gone", "trixie-security"])
        }
        #expect("\(String(describing: error))".contains("/gone"))
    }

    @Test("a reading that waits for a slow mirror gives signs of life, so that it does not count as failed")
    func slowMirror() async throws {
        let tree = try HostTree(try #require(HostName("worker1")))
        defer { tree.remove() }
        // The mirror answers after 45 of these seconds.
        try tree.program("sleep", "echo >>@/seconds; exec /bin/sleep 0.01")
        try tree.program(
            "apt-get",
            #"until [ "$(cat @/seconds 2>/dev/null | wc -l)" -ge 45 ]; do /bin/sleep 0.02; done"#
        )
        for program in ["apt-cache", "cp"] { try tree.program(program, "exit 0") }
        let answer = try await tree.run(PendingPatches().command)
        #expect(answer.errorOutput.starts(with: "  ".utf8))
        #expect(try PendingPatches().parse(answer).packages == [])
    }

    @Test(
        "updates after which the runtime does not serve have failed, though its unit restarts",
        arguments: [true, false]
    )
    func runtimeAfterwards(comesBack: Bool) async throws {
        let tree = try HostTree(try #require(HostName("worker1")))
        defer { tree.remove() }
        try tree.program("dpkg-query", "echo 1.7.2")
        try tree.program(
            "apt-get",
            "case \" $* \" in *' -s '*) echo 'Inst containerd [1.7.2] (1.7.9 stable [all])' ;; *install*) : >@/patched ;; esac"
        )
        try tree.program("systemctl", "exit 0")
        try tree.program("crictl", comesBack ? "exit 0" : "[ ! -e @/patched ]")
        try tree.program("sleep", ":")
        let answer = try await tree.run(RemoteCommand(Script.patchHost))
        let said = String(decoding: answer.errorOutput, as: UTF8.self)
        #expect((answer.exitCode == 0) == comesBack && said.contains("does not serve the kubelet") != comesBack)
    }
}
