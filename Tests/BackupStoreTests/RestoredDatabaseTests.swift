import ClusterModel
import FoundationEssentials
import SystemPackage
import TestSupport
import Testing

@testable import BackupStore

@Suite("One database for all members of a restore, with a real etcd")
struct RestoredDatabaseTests {
    private let sandbox: Sandbox
    private let store: BackupStore
    private let id = ClusterSupply.id()
    private let checker = TrailerChecker(facts: RestoreTestTests.facts)

    init() throws {
        sandbox = try Sandbox()
        store = try sandbox.store()
    }

    private func shell(_ script: String, _ values: String...) async throws -> String {
        let child = ChildProcess(
            program: "/bin/sh",
            arguments: ["-ec", script, "sh"] + values,
            directory: sandbox.path
        )
        let result = try await child.run(time: TestTime())
        try #require(result.exitCode == 0, "\(result.errors)")
        return result.output
    }

    /// The older of the two snapshots is damaged, although its checksum is right.
    private func publish() async throws {
        _ = try await shell(#"gzip <"$1" >sent.gz"#, Fixtures.path + "/" + RestoreTestTests.snapshot)
        let staged = try store.beginStaging(id)
        var snapshots: [StoredSnapshot] = []
        let good = try Array(Data(contentsOf: URL(filePath: sandbox.path + "/sent.gz")))
        for (host, bytes) in [("master1", good), ("master2", [1, 2, 3])] {
            let host = try #require(HostName(host))
            let name = BackupFileName.snapshot(of: host)
            try await staged.receive(name, with: .standard, time: TestTime()) { try $0.append(bytes) }
            let file = try await staged.seal(name, with: nil, time: TestTime())
            var facts = RestoreTestTests.facts
            if bytes != good { facts.revision -= 1 }
            snapshots.append(StoredSnapshot(host: host, member: "8e9e05c52164694d", file: file, facts: facts))
        }
        _ = try staged.publish(ClusterSupply.manifest(id, snapshots: snapshots, result: .complete))
    }

    private func request(_ number: Int, tools: ToolPath = ToolPath(["/usr/bin"])) -> VerificationRequest {
        VerificationRequest(
            level: 3,
            checker: checker,
            tools: tools,
            scratch: ClusterSupply.id(numericCast(90 + number)),
            time: TestTime()
        )
    }

    private func member(_ number: Int) -> RestoredMember {
        RestoredMember(
            name: "m\(number)",
            peerURL: "https://10.0.0.\(number):2380",
            initialCluster: "m1=https://10.0.0.1:2380,m2=https://10.0.0.2:2380",
            token: "t",
            firstRevision: RestoreTestTests.facts.revision
        )
    }

    private func log(in packed: PackedMember) async throws -> String {
        try await shell(#"tar -xzOf "$1" --wildcards '*.wal' '*.snap' | cksum"#, packed.archive)
    }

    @Test("each member gets the log of a whole restore, and blocks that turn the snapshot into the database")
    func shared() async throws {
        try await publish()
        var logs: Set<String> = []
        var databases: Set<FileDigest> = []
        for number in [1, 2] {
            let whole = try await store.restoredData(of: id, as: member(number), request(number))
            let shared = try await store.restoredData(
                of: id,
                as: member(number),
                decompressors: [.gzip],
                request(number + 2)
            )
            #expect(whole.base == nil && shared.base?.compression == .gzip)
            #expect(try await log(in: shared) == log(in: whole))
            let rebuilding = """
                rm -rf host; mkdir host; cd host; tar -xzf "$1"
                gzip -dc ../sent.gz >db; truncate -s "$2" db
                for block in blocks/*; do dd if="$block" of=db bs=1M seek="${block##*/}" conv=notrunc; done
                sha256sum <db
                """
            let sum = try await shell(rebuilding, shared.archive, String(shared.database.bytes))
            #expect(sum.hasPrefix(shared.database.sha256))
            logs.insert(try await log(in: shared))
            databases.insert(shared.database)
        }
        #expect(logs.count == 2 && databases.count == 1)
    }

    @Test("an etcd whose log depends on the snapshot restores the whole snapshot for each member")
    func dependent() async throws {
        try await publish()
        let folder = try Directory.root(at: sandbox.path + "/bin", create: true).path
        try StandInProgram.write(#"exec /usr/bin/etcd "$@""#, to: folder + "/etcd")
        try StandInProgram.write(
            #"/usr/bin/etcdctl "$@" || exit; [ "$2" != restore ] || cksum snapshot.db >data/member/wal/origin"#,
            to: folder + "/etcdctl"
        )
        let tools = ToolPath([folder, "/usr/bin"])
        let packed = try await store.restoredData(
            of: id,
            as: member(1),
            decompressors: [.gzip],
            request(1, tools: tools)
        )
        #expect(packed.base == nil)
        let sum = try await shell(#"tar -xzOf "$1" member/snap/db | sha256sum"#, packed.archive)
        #expect(sum.hasPrefix(packed.database.sha256))
    }

    @Test("a database that was made in advance serves the members of the same restore, and of no other")
    func prepared() async throws {
        try await publish()
        let folder = try Directory.root(at: sandbox.path + "/bin", create: true).path
        try StandInProgram.write(#"exec /usr/bin/etcd "$@""#, to: folder + "/etcd")
        try StandInProgram.write(
            #"case $* in *'snapshot save'*) echo >>\#(sandbox.path)/databases ;; esac; exec /usr/bin/etcdctl "$@""#,
            to: folder + "/etcdctl"
        )
        let tools = ToolPath([folder, "/usr/bin"])
        try await store.prepareDatabase(of: id, for: member(1), request(1, tools: tools))
        #expect(try store.catalogue().staging.isEmpty)
        _ = try await store.restoredData(of: id, as: member(2), decompressors: [.gzip], request(2, tools: tools))
        #expect(try await shell("wc -l <databases") == "1\n")

        let own = member(1)
        let later = RestoredMember(
            name: own.name,
            peerURL: own.peerURL,
            initialCluster: own.initialCluster,
            token: "another",
            firstRevision: own.firstRevision
        )
        _ = try await store.restoredData(of: id, as: later, decompressors: [.gzip], request(3, tools: tools))
        #expect(try await shell("wc -l <databases") == "2\n")
    }

    @Test("a restore opens only the snapshot that it uses, and a verification opens all")
    func unusedSnapshot() async throws {
        try await publish()
        #expect(try await store.verify(id, request(1)).reached == 1)
        var ofRestore = request(2)
        ofRestore.opensEverySnapshot = false
        #expect(try await store.verify(id, ofRestore).reached == 3)
    }
}
