import ClusterModel
import FoundationEssentials
import TestSupport
import Testing

@testable import BackupStore

@Suite("The cluster's own programs beside its backups")
struct KeptProgramsTests {
    let scene: CopyScene
    let id = ClusterSupply.id()
    let version = ProgramVersion(3, 4, 23)
    var store: BackupStore { scene.store }

    init() throws { scene = try CopyScene() }

    /// Keeps an `etcd` and an `etcdctl` that are these scripts; by default they pass on to Debian's.
    @discardableResult
    private func keep(
        etcd: String = #"exec /usr/bin/etcd "$@""#,
        etcdctl: String = #"exec /usr/bin/etcdctl "$@""#,
        architecture: String = ToolPath.ownArchitecture,
        isProved: Bool = false
    ) async throws -> KeptPrograms {
        let folder = try Directory.root(at: scene.sandbox.path + "/host", create: true).path
        try StandInProgram.write(etcd, to: folder + "/etcd")
        try StandInProgram.write(etcdctl, to: folder + "/etcdctl")
        let tar = ChildProcess(program: "/usr/bin/tar", arguments: ["-chz", "."], directory: folder)
        return try await store.programs.keep(.etcd, version, architecture: architecture) { file in
            _ = try await tar.run(from: file.descriptor, to: file.descriptor, time: TestTime())
        } accept: { kept, file in
            if isProved { try await UnpackedPrograms.prove(kept, from: file, tools: .standard, time: TestTime()) }
        }
    }

    /// A controller that has these programs, and no etcd.
    private func controller(with names: String...) throws -> ToolPath {
        let folder = try Directory.root(at: scene.sandbox.path + "/bin", create: true)
        for name in names {
            try FileManager.default.createSymbolicLink(
                atPath: folder.path(of: name),
                withDestinationPath: "/usr/bin/" + name
            )
        }
        return ToolPath([folder.path])
    }

    private func request(_ tools: ToolPath) async throws -> VerificationRequest {
        let checker = TrailerChecker(facts: RestoreTestTests.facts)
        let bytes = try Array(Data(contentsOf: URL(filePath: Fixtures.path + "/" + RestoreTestTests.snapshot)))
        if try store.catalogue().sets.isEmpty {
            try await ClusterSupply.publish(id, in: store, snapshot: bytes, checker: checker)
        }
        return VerificationRequest(
            level: 3,
            checker: checker,
            tools: tools,
            scratch: ClusterSupply.id(99),
            time: TestTime()
        )
    }

    private func damage(_ kept: KeptPrograms) throws {
        try scene.sandbox.overwrite(".programs/" + kept.fileName, [1, 2, 3])
    }

    @Test("restore a backup and make a member's data on a controller without etcd, never as root")
    func restores() async throws {
        // Debian 13's etcd is later than the one that wrote the snapshot.
        let asOld = #"[ "$1" != --version ] || exec echo etcd Version: 3.4.23; "#
        try await keep(etcd: asOld + #"[ "$(id -u)" != 0 ] && exec /usr/bin/etcd "$@""#, isProved: true)
        let request = try await request(try controller(with: "bwrap"))
        let report = try await store.verify(id, request)
        #expect(report.reached == 3 && report.restore?.revision == 6, "\(report)")

        let peer = "https://10.0.0.1:2380"
        let member = RestoredMember(name: "m1", peerURL: peer, initialCluster: "m1=" + peer, token: "t")
        let packed = try await store.restoredData(of: id, as: member, request)
        let sum = "tar -xzOf \"$0\" member/snap/db | sha256sum"
        let said = try await ChildProcess(program: "/bin/sh", arguments: ["-c", sum, packed.archive]).run(
            time: TestTime()
        )
        #expect(said.output.hasPrefix(packed.database.sha256) && packed.database.bytes > 0)
        try packed.discard()
        let catalogue = try store.catalogue()
        #expect(catalogue.staging.isEmpty && catalogue.problems.isEmpty)
    }

    @Test(
        "are not kept if they do not run, or are of another version",
        arguments: ["exit 1", "echo etcd Version: 3.6.5"]
    )
    func unproved(etcd: String) async throws {
        await #expect(throws: BackupError.self) { try await keep(etcd: etcd, isProved: true) }
        #expect(try store.folder.subdirectory(".programs").names() == [])
    }

    @Test("that cannot run here are a refusal with its remedy, and never the backup's fault")
    func cannotRun() async throws {
        func refusal(_ tools: ToolPath) async throws -> OperatorMessage? {
            let request = try await request(tools)
            return await #expect(throws: BackupError.self) { try await store.verify(id, request) }?.message
        }
        try await keep(architecture: "s390x")
        #expect(try await refusal(try controller())?.next == "apt-get install bubblewrap")
        let isolating = try controller(with: "bwrap")
        #expect(try await refusal(isolating)?.next == "apt-get install qemu-user")
        try damage(try await keep())
        let damaged = try await refusal(isolating)
        #expect(damaged?.code == .refused && damaged?.event.hasSuffix("is damaged") == true)
        // An installed etcd steps in.
        #expect(try await store.verify(id, try await request(.standard)).reached == 3)
    }

    @Test(
        "that cannot restore, or run out of something, do not condemn the backup",
        arguments: [
            "echo 'Error: unknown flag: --data-dir' >&2; exit 1",
            #"[ "$3" = --help ] && exec /usr/bin/etcdctl "$@"; echo 'Error: write db: no space left on device' >&2; exit 1"#,
            #"[ "$3" = --help ] && exec /usr/bin/etcdctl "$@"; kill -KILL $$"#,
        ]
    )
    func useless(etcdctl: String) async throws {
        try await keep(etcdctl: etcdctl)
        let request = try await request(try controller(with: "bwrap"))
        let error = await #expect(throws: BackupError.self) { try await store.verify(id, request) }
        #expect(error?.code == .stepFailed)
    }

    @Test("an installed etcd opens a backup in isolation where none is kept")
    func installedInRoom() async throws {
        let access = SnapshotAccess(try await request(.standard))
        let keys = try await LiveBackup.open(id, in: store, access) {
            try await $0.etcd.keys(in: "/registry/", withValues: true)
        }
        #expect(
            keys.count == 2 && keys.first?.name == "/registry/namespaces/kube-system" && keys.first?.beginning != ""
        )
    }

    @Test("a backup that failed level 4 is not good, here and in its copy, until it passes")
    func unreadable() async throws {
        let id = try await scene.publish(1)
        try store.noteVerified(id, level: 4, at: ClusterSupply.start)
        try store.noteUnreadable(id, why: "secrets cannot be read", at: ClusterSupply.start)
        try store.noteVerified(id, level: 3, at: ClusterSupply.start)
        #expect(try store.catalogue().newestGood == nil && store.summary(of: id).level == 3)
        let place = LocalPlace(root: scene.sandbox.path + "/place")
        #expect(try await scene.update(place).sent == [id])
        #expect(try await CopyRecord.all(of: Sandbox.cluster, at: place).map(\.summary.isGood) == [false])
        try store.noteVerified(id, level: 4, at: ClusterSupply.start)
        #expect(try store.catalogue().newestGood?.level == 4)
    }

    @Test("go to a place once, and come back only as the manifest names them")
    func copies() async throws {
        let kept = try await keep()
        let place = WatchedPlace(LocalPlace(root: scene.sandbox.path + "/place"))
        let folder = "prod/programs/\(kept.name)"
        for _ in 0..<2 { #expect(try await scene.update(place).leftAlone == []) }
        #expect(place.changes == [.send(folder + "/programs.tar.gz"), .send(folder + "/SHA256SUMS")])

        var manifest = ClusterSupply.manifest(id)
        manifest.programs = [kept.name]
        let (first, second) = (try Sandbox(), try Sandbox())
        #expect(await (try first.store()).fetchPrograms(of: manifest, from: place) { _ in } == [])
        #expect(try first.store().programs.isIntact(kept))
        try scene.write("something else", to: "programs/\(kept.name)/programs.tar.gz")
        let problems = await (try second.store()).fetchPrograms(of: manifest, from: place) { _ in }
        #expect(problems == ["etcd 3.4.23 was not fetched: it is not what the backup's manifest names"])
        #expect(try second.store().programs.all() == [])
    }

    @Test("have names that lead nowhere else")
    func names() {
        let sum = FileDigest(of: []).sha256
        #expect(KeptPrograms(name: "kube-apiserver_1.34.3_x86_64_\(sum)")?.architecture == "x86_64")
        for name in [
            "etcd_3.5.1_../x_\(sum)", "sh_3.5.1_x86_64_\(sum)", "etcd_3.5_x86_64_\(sum)", "etcd_3.5.1_x86_64_00",
        ] {
            #expect(KeptPrograms(name: name) == nil, "\(name)")
        }
    }

    @Test("a file of an archive is found through its links")
    func links() {
        func entry(_ path: String, _ type: ArchiveEntry.Kind, _ target: String? = nil) -> ArchiveEntry {
            ArchiveEntry(path: path, type: type, mode: 0o600, uid: 0, gid: 0, bytes: 0, target: target)
        }
        let empty = FileDigest(of: [])
        let archive = StoredArchive(
            host: nil,
            kind: .master,
            file: StoredFile(.archive(of: ClusterSupply.master1), encryption: .none, plain: empty, stored: empty),
            entries: [
                entry("./srv/v2/keys", .file), entry("./srv/now", .symlink, "../srv/v2"),
                entry("./srv/v2/", .directory),
                entry("./etc/keys", .symlink, "/srv/now/keys"), entry("./etc/same", .hardlink, "./srv/v2/keys"),
                entry("./etc/loop", .symlink, "loop"),
            ]
        )
        for path in ["/srv/v2/keys", "/etc/keys", "/etc/same"] {
            #expect(archive.file(at: path)?.path == "./srv/v2/keys")
        }
        for path in ["/etc/loop", "/srv/v2", "/etc/none"] { #expect(archive.file(at: path) == nil) }
    }
}
