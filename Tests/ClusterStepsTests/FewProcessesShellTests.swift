import ClusterModel
import RemoteShell
import TestSupport
import Testing

@testable import ClusterSteps

@Suite("Scripts that ask one program about many things, in a real shell")
struct FewProcessesShellTests {
    private let host: HostTree

    init() throws { host = try HostTree(try #require(HostName("master1"))) }

    @Test("a manifest's flags are read in each way that YAML can write them")
    func flags() async throws {
        defer { host.remove() }
        let manifest = """
            spec:
              command:
              - etcd
              - --plain=a=b,c
              -   "--quoted=with blank"  # a comment
              # - --commented=1
              - --apart
              # between the two
              - '/a/path#1'
              - stray
              - --switch
              - --windows=1\r
              - --value-below
              -
                later
              - --json={\(String(repeating: #""key":"value","#, count: 2000))}
              - --last-of-list
              env:
              - name: X
              - --empty=
            """
        try host.write("/etcd.yaml", manifest)
        let script: StaticString = #"read_flags "$1"; printf '%s\n' "$flags_of_pod""#
        let printed = try await host.run(RemoteCommand([Script.manifestFlags, script], [host.root + "/etcd.yaml"]))
        let json = "--json={\(String(repeating: "key:value,", count: 2000))}"
        let flags = ["--plain=a=b,c", "--quoted=with blank", "--apart=/a/path#1", "--windows=1", json, "--empty="]
        #expect(printed.output == Array(flags.asText.utf8))
    }

    @Test("dpkg's states say whether a package is installed, known and held")
    func packages() async throws {
        defer { host.remove() }
        let packages = [
            ("tool", "hold ok installed", "all"), ("tool-doc", "install ok installed", "all"),
            ("gone", "deinstall ok config-files", "all"), ("half", "install ok unpacked", "all"),
            ("two", "install ok installed", "amd64"), ("two", "deinstall ok config-files", "i386"),
        ]
        let records = packages.map { name, status, architecture in
            "Package: \(name)\nStatus: \(status)\nArchitecture: \(architecture)\nVersion: 1:2.0-1\n"
                + (name == "two" ? "Multi-Arch: same\n" : "")
        }
        try host.write("/dpkg/status", records.joined(separator: "\n"))
        try host.program("dpkg-query", #"exec /usr/bin/dpkg-query --admindir @/dpkg "$@""#)
        let script: StaticString = """
            find_package_manager
            for name in tool tool-doc gone half two two:amd64 unknown; do
                echo $name $(installed_version $name) $(! is_known $name || echo known) $(! is_held $name || echo held)
            done
            """
        let printed = try await host.run(RemoteCommand([Script.packageQueries, script], [])).text
        let expected = [
            "tool 1:2.0-1 known held", "tool-doc 1:2.0-1 known", "gone", "half known", "two 1:2.0-1 known",
            "two:amd64 1:2.0-1 known", "unknown",
        ]
        #expect(printed.lines == expected)
    }

    @Test(
        "the upgrade's own writes are tried one by one only if one of them fails",
        arguments: [nil, "deployment/coredns"]
    )
    func ownWrites(denied: String?) async throws {
        defer { host.remove() }
        let denial = #"echo 'admission webhook "strict" denied the request' >&2; exit 1"#
        try host.program("kubectl", #"echo >>@/calls; case $* in *\#(denied ?? "nothing")*) \#(denial) ;; esac"#)
        let cluster = Cluster.sample()
        let fact = OwnWrites(KubernetesAPI(on: try #require(cluster.hosts(in: .master).first), in: cluster))
        #expect(try fact.parse(try await host.run(fact.command)).map(\.object) == [denied].compactMap(\.self))
        let calls = try await host.run(RemoteCommand(#"wc -l <"$1/calls""#, [host.root])).text
        #expect(calls == (denied == nil ? "3\n" : "14\n"))
    }
}
