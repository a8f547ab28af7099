import ClusterModel
import Foundation
import RemoteShell
import RunEngine
import TestSupport
import Testing

@testable import ClusterSteps

@Suite("Mirrors of several layouts, with the real apt")
struct RepositoryShellTests {
    private static let versions = [
        "repository/kubernetes-v1.31": ["1.31.14"], "repository/kubernetes-v1.32": ["1.32.3"],
        "k8s/v1.31/dists/stable/main/binary-all": ["1.31.14"], "k8s/v1.32/dists/stable/main/binary-all": ["1.32.3"],
        "aptly/dists/kubernetes-1.31/main/binary-all": ["1.31.14"],
        "aptly/dists/kubernetes-1.32/main/binary-all": ["1.32.3"],
        "proxy/1.31": ["1.31.14"], "proxy/1.32": ["1.32.3"], "k8s-all": ["1.31.14", "1.32.3"],
    ]

    private func makeHost() throws -> HostTree {
        let tree = try HostTree(try #require(HostName("worker1")))
        for (folder, versions) in Self.versions {
            let packages = versions.map {
                "Package: kubeadm\nVersion: \($0)-1.1\nArchitecture: all\nFilename: x.deb\nSize: 1\n"
            }
            try tree.write("/mirror/\(folder)/Packages", packages.asText)
        }
        for file in ["/status", "/lists/partial/.keep"] { try tree.write(file, "") }
        try tree.write("/etc/apt/apt.conf.d/hook", #"APT::Update::Post-Invoke { "touch @/hook"; };"# + "\n")
        let settings = [
            #"Dir::Etc "@/etc/apt";"#, #"Dir::State::status "@/status";"#, #"Dir::State::lists "@/lists";"#,
            #"Dir::Cache "@/";"#, #"APT::Sandbox::User "root";"#,
        ]
        try tree.write("/apt.conf", settings.asText)
        for program in ["apt-get", "apt-cache"] {
            try tree.program(program, #"APT_CONFIG=@/apt.conf exec /usr/bin/\#(program) "$@""#)
        }
        return tree
    }

    @Test(
        "the plan sees what the switch will find, and changes nothing",
        arguments: [
            ("list", "deb [trusted=yes] file:@/mirror/repository/kubernetes-v1.31/ /"),
            ("list", "deb [trusted=yes arch=all] file:@/mirror/k8s/v1.31/ stable main"),
            ("list", "deb [trusted=yes] file:@/mirror/proxy/1.31 ./"),
            ("list", "deb [trusted=yes] file:@/mirror/gone /\ndeb [trusted=yes] file:@/mirror/k8s-all /"),
            (
                "sources",
                "Types: deb\nURIs: file:@/mirror/aptly\nSuites: kubernetes-1.31\nComponents: main\nArchitectures: all\nTrusted: yes"
            ),
        ]
    )
    func layouts(kind: String, entry: String) async throws {
        let tree = try makeHost()
        defer { tree.remove() }
        func read<F: Fact>(_ fact: F) async throws -> F.Value { try fact.parse(try await tree.run(fact.command)) }
        let file = "/etc/apt/sources.list.d/mirror.\(kind)"
        func text() throws -> String { try String(contentsOfFile: tree.root + file, encoding: .utf8) }
        try tree.write(file, entry + "\n")
        _ = try await tree.run(RemoteCommand(#"apt-get update; rm -f "$1/hook""#, [tree.root]))
        let (old, before) = (try text(), try await read(KubernetesRepository()))
        let wanted = KubernetesVersion(1, 32, 3)

        #expect(try await read(RepositoryOffer(ofMinor: 32)).listed.contains(wanted))
        let lack = try await read(RepositoryOffer(ofMinor: 33)).lack(of: "1.33", at: "it") { $0.minor == 33 }
        #expect(
            lack
                == (entry.contains("k8s-all")
                    ? "the repository it has no kubeadm 1.33" : "there is no repository at it")
        )
        #expect(try await read(KubernetesRepository()) == before)
        #expect(!FileManager.default.fileExists(atPath: tree.root + "/hook"))

        let switched = try await tree.run(UpgradeHostTree.repository(32, "1.32.3"))
        #expect(switched.exitCode == 0, "\(String(decoding: switched.errorOutput, as: UTF8.self))")
        #expect(try text() == old.replacing("1.31", with: "1.32"))
        let after = try await read(KubernetesRepository())
        #expect(after.offered.contains(wanted) && after.entries.map(\.place) == [before.place(ofMinor: 32)])
    }

    @Test(
        "the plan and the script change the same part of an address",
        arguments: [
            ("https://pkgs.k8s.io/core:/stable:/v1.31/deb/", "https://pkgs.k8s.io/core:/stable:/v1.34/deb/"),
            ("http://a:1.31@10.1.31.1/k8s-1.31/$basearch", "http://a:1.31@10.1.31.1/k8s-1.34/$basearch"),
            ("http://m/v1.31/kubernetes_1.31.el9", "http://m/v1.34/kubernetes_1.34.el9"),
            ("http://m/api/1.0/11.31/v1.31.4/1.310", "http://m/api/1.0/11.31/v1.31.4/1.310"),
        ]
    )
    func addresses(old: String, new: String) async throws {
        let tree = try HostTree(try #require(HostName("worker1")))
        defer { tree.remove() }
        let moved = try await tree.run(RemoteCommand([Script.repositoryEntries, "of_minor \"$1\" 34\n"], [old]))
        #expect(moved.text == new + "\n" && RepositoryURL(old).ofMinor(34).withLogin == new)
    }

    @Test("of two repositories that look like Kubernetes', the one that has kubeadm is used")
    func lookalike() async throws {
        let tree = try makeHost()
        defer { tree.remove() }
        try tree.write("/mirror/k8s/tools/1.31/Packages", "")
        try tree.write("/etc/apt/sources.list.d/a.list", "deb [trusted=yes] file:@/mirror/k8s/tools/1.31/ /\n")
        let own = "/etc/apt/sources.list.d/b.list"
        try tree.write(own, "deb [trusted=yes] file:@/mirror/repository/kubernetes-v1.31/ /\n")
        _ = try await tree.run(RemoteCommand("apt-get update"))
        let found = try KubernetesRepository().parse(try await tree.run(KubernetesRepository().command))
        #expect(found.entries.count == 2 && found.entry(toward: 32)?.file.hasSuffix(own) == true)
    }

    @Test("with dnf, another repository without a cache does not hide the versions")
    func uncached() async throws {
        let tree = try HostTree(try #require(HostName("worker1")))
        defer { tree.remove() }
        // As dnf 4.14 behaves.
        try tree.program(
            "dnf",
            """
            case "$*" in *'*.skip_if_unavailable=true'*) echo 1.34.4-1; exit ;; esac
            echo "Error: Cache-only enabled but no cache for 'baseos'" >&2; exit 1
            """
        )
        let found = try await tree.run(
            RemoteCommand([Script.packageManager, "package_manager=dnf; exact_version kubeadm 1.34.4\n"], [])
        )
        #expect(found.text == "1.34.4-1\n")
    }
}
