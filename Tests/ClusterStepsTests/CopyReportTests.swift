import ClusterModel
import Foundation
import RunEngine
import TestSupport
import Testing

@testable import BackupStore
@testable import ClusterSteps

@Suite("What backup.copy says, and its folder on another host")
struct CopyReportTests {
    private let id: BackupID
    private let near: HostName
    private let far: HostName

    init() throws {
        id = try #require(BackupID("20261101T020000Z-0000000a"))
        near = try #require(HostName("near"))
        far = try #require(HostName("far"))
    }

    @Test("a removal reaches the journal, also when another place fails")
    func removals() {
        var report = CopyReport()
        report.add(.init(removed: [id], leftAlone: [.init(id: id, why: "it has no copy.json")]), at: near)
        #expect(report.problem == nil && report.output.places.map(\.removed) == [[id.text]])
        #expect(report.output.note == "removed from near: \(id); left alone at near: \(id) (it has no copy.json)")
        report.addFailure("no route", at: far)
        #expect(report.problem?.code == .partial && report.problem?.state?.hasSuffix("near: \(id)") == true)
    }

    @Test("a removal that is denied is not called a missing copy, and a taken folder is")
    func problems() {
        var report = CopyReport()
        report.add(.init(notRemoved: .init(id: id, why: "AccessDenied")), at: near)
        #expect(report.problem?.event == "old copies were not removed: near: \(id) cannot be removed: AccessDenied")
        #expect(report.problem?.next?.contains("retention: none") == true)
        report.add(.init(notSent: [.init(id: id, why: "why")]), at: far)
        #expect(report.problem?.event.hasPrefix("backups were not copied to every place: far: the folder") == true)
    }

    @Test("over SSH, only a folder that does not exist is empty, and only the named files go")
    func folder() async throws {
        let tree = try HostTree(near)
        defer { tree.remove() }
        let connection = tree.connection
        let place = FolderPlace(tree.root + "/a place") { connection }
        #expect(try await place.files(in: "prod") == [])
        for path in ["one/copy.json", "one/etcd/db", "two/copy.json", "two/theirs"] {
            try tree.write("/a place/prod/\(path)", path + "\n")
        }
        #expect(try await place.folders(in: "") == ["prod"])
        #expect(try await place.contents(of: "copy.json", in: "prod") == Array("one/copy.json\ntwo/copy.json\n".utf8))
        try await place.remove(["copy.json", "etcd/db"], in: "prod/one")
        try await place.remove(["copy.json"], in: "prod/two")
        #expect(try await place.files(in: "prod") == ["two/theirs"])
        #expect(try await place.folders(in: "prod") == ["two"])

        try FileManager.default.createSymbolicLink(atPath: tree.root + "/a place/gone", withDestinationPath: "/no/disk")
        await #expect(throws: BackupError.self) { try await place.files(in: "gone") }
    }

    @Test("over SSH, a place with years of copies is listed whole")
    func many() async throws {
        let tree = try HostTree(near)
        defer { tree.remove() }
        let connection = tree.connection
        try tree.write("/prod/one/copy.json", String(repeating: "x", count: 1 << 20))
        #expect(try await FolderPlace(tree.root) { connection }.contents(of: "copy.json", in: "prod").count == 1 << 20)
    }
}
