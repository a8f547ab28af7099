import ClusterModel
import Testing

@testable import Manifests

@Suite("Files as people save them")
struct SavedTextTests {
    private static let ini = "[masters]\nm1 ansible_host=10.0.0.1\n"
    private static let yaml = "masters:\n  hosts:\n    m1: { ansible_host: 10.0.0.1 }\n"

    private static func utf16(_ text: String, bigEndian: Bool = false) -> [UInt8] {
        text.utf16.map { bigEndian ? $0.byteSwapped : $0 }.flatMap { [UInt8($0 & 0xFF), UInt8($0 >> 8)] }
    }

    @Test("Ansible's are read with a byte order mark, in UTF-16 and with no-break spaces", arguments: [ini, yaml])
    func ansible(text: String) throws {
        func imported(_ bytes: [UInt8]) throws -> String {
            try ImportedInventory(try AnsibleInventory(bytes, from: "hosts"), id: "prod", from: "hosts").text
        }
        let plain = try imported(Array(text.utf8))
        try #require(plain.contains("10.0.0.1"))
        let marked = "\u{FEFF}" + text
        for bytes in [
            Array(marked.utf8), Self.utf16(marked), Self.utf16(marked, bigEndian: true), Self.utf16(text),
            Array(text.replacing(" ", with: "\u{A0}").utf8),
        ] { #expect(try imported(bytes) == plain) }
    }

    private func problems(_ bytes: [UInt8]) -> [String] {
        let context = InventoryContext(homeDirectory: "/root", user: "root", workingDirectory: "/root")
        do { _ = try InventoryLoader.load(bytes, path: "i.yaml", context: context) } catch {
            return error.diagnostics.map(\.rendered)
        }
        return []
    }

    private static let inventory = """
        format: 1
        cluster:
          id: prod
        masters:
          - { name: m1, address: 10.0.0.1, labels: { room: "room\u{A0}1" } }
        """

    @Test(
        "a no-break space in place of a space is named, with its place",
        arguments: [("format: ", "1:8"), ("  id", "3:1"), ("id: ", "3:6"), ("- ", "5:4"), ("name: ", "5:12")]
    )
    func noBreakSpace(part: String, place: String) {
        let text = Self.inventory.replacing(part, with: part.replacing(" ", with: "\u{A0}"))
        let found = problems(Array(text.utf8))
        #expect(found.contains { $0.hasPrefix("i.yaml:\(place): error: a no-break space") }, "\(found)")
    }

    @Test("one inside a text stays, and is not blamed for other mistakes")
    func insideText() {
        #expect(problems(Array(Self.inventory.utf8)) == [])
        let found = problems(Array((Self.inventory + "\nnonsense: 1").utf8))
        #expect(found.count == 1 && !found[0].contains("no-break"))
    }

    @Test("UTF-16 is named without a byte order mark, too")
    func withoutMark() { #expect(problems(Self.utf16(Self.inventory)).first?.contains("the file is UTF-16") == true) }
}
