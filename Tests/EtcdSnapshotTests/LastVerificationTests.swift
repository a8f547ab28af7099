import EtcdSnapshot
import FoundationEssentials
import Testing

@Suite("One verification for all readers of a file")
struct LastVerificationTests {
    @Test("a file is verified again only if it has changed, or is another one")
    func once() throws {
        let path = FileManager.default.temporaryDirectory.path + "/rollbook-verified-\(UUID().uuidString)"
        defer { for name in [path, path + "-other"] { try? FileManager.default.removeItem(atPath: name) } }
        let good = try #require(Fixture.small.first).bytes
        var damaged = good
        damaged[damaged.count - 1] ^= 1
        func write(_ bytes: [UInt8], to path: String, at second: Double) throws -> SnapshotFile {
            try Data(bytes).write(to: URL(filePath: path))
            let moment = Date(timeIntervalSince1970: second)
            try FileManager.default.setAttributes([.modificationDate: moment], ofItemAtPath: path)
            return try SnapshotFile(path: path)
        }

        let verified = LastVerification()
        let digest = try verified.report(of: write(good, to: path, at: 1)).fileSHA256
        // Only a file that is not read again can pass with this damage.
        let unnoticed = try write(damaged, to: path, at: 1)
        #expect(try verified.report(of: unnoticed).fileSHA256 == digest)
        #expect(throws: SnapshotProblem.self) { try verified.report(of: unnoticed, registryPrefix: "/other/") }

        let other = try write(damaged, to: path + "-other", at: 1)
        #expect(throws: SnapshotProblem.self) { try verified.report(of: other) }
        let changed = try write(damaged, to: path, at: 2)
        #expect(throws: SnapshotProblem.self) { try verified.report(of: changed) }
    }
}
