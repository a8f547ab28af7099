import ClusterModel
import Foundation
import RemoteShell
import TestSupport
import Testing

@testable import ClusterSteps

@Suite("Lists that the shell makes without further processes, in a real shell")
struct FileListingShellTests {
    private let host: HostTree

    init() throws { host = try HostTree(try #require(HostName("worker1"))) }

    @Test("drop-ins come in the order of their names, and the first folder wins")
    func dropIns() async throws {
        defer { host.remove() }
        let files = [
            "own/99-b.conf", "own/50-a.conf", "own/x.txt", "packaged/50-a.conf", "packaged/60 c.conf",
            "packaged/10-z.conf",
        ]
        for file in files { try host.write("/" + file, "") }
        let script: StaticString = #"cd "$1" && find_drop_ins own missing packaged && printf %s "$drop_ins""#
        let printed = try await host.run(RemoteCommand([Script.dropIns, script], [host.root])).text
        #expect(printed.lines == ["packaged/10-z.conf", "own/50-a.conf", "packaged/60 c.conf", "own/99-b.conf"])
    }

    @Test("an interface keeps its addresses, also if its name is like a word of `ip`")
    func addresses() async throws {
        defer { host.remove() }
        try host.program(
            "ip",
            #"printf '2: inet0    inet 10.1.1.5/24 scope global inet0\n3: eth0    inet6 fd00::5/64 \n'"#
        )
        try host.program("systemctl", ":")
        let fact = HostAddresses(ClusterPaths())
        let found = try fact.parse(try await host.run(fact.command)).addresses
        #expect(found.map { "\($0.link) \($0.prefix)" } == ["inet0 10.1.1.5/24", "eth0 fd00::5/64"])
    }

    @Test("each digest belongs to its file, also if sha256sum escapes a name")
    func digests() async throws {
        defer { host.remove() }
        let names = ["a b", #"back\slash"#, "last"]
        for name in names { try host.write("/" + name, name) }
        let paths = (["missing", "bin"] + names).map { host.root + "/" + $0 }
        let printed = try await host.run(RemoteCommand(Script.fileDigests, paths)).text
        let rows = names.map { "\(Array($0.utf8).sha256) \(host.root)/\($0)" }
        #expect(printed.lines == ["[digests]", "folder \(host.root)/bin"] + rows + ["[end]"])
    }

    @Test(
        "a path is resolved as readlink does it",
        arguments: ["/real/file", "/link/file", "/real/../real/file", "/real/new"]
    )
    func resolved(path: String) async throws {
        defer { host.remove() }
        try host.write("/real/file", "")
        try FileManager.default.createSymbolicLink(atPath: host.root + "/link", withDestinationPath: "real")
        let script: StaticString = #"resolve_path "$1"; echo "$resolved_path"; readlink -f "$1""#
        let lines = try await host.run(RemoteCommand([Script.fileReading, script], [host.root + path])).text.lines
        #expect(lines.count == 2 && lines[0] == lines[1])
    }
}
