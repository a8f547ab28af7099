import Foundation
import Testing

@Suite("The words that operators read")
struct GlossaryTests {
    /// Each with a space on both sides, as `words(of:)` has them.
    private let avoided: [String]

    init() throws {
        let page = try String(contentsOf: SourceTree.root.appending(path: "Tests/Wording.md"), encoding: .utf8)
        avoided = page.split(separator: "\n").filter { $0.hasPrefix("| `") }.flatMap { $0.matches(of: /`([^`]+)`/) }.map
        { Self.words(of: $0.1) }
    }

    /// Lower-case words and apostrophes, with single spaces between and around them.
    private static func words(of text: some StringProtocol) -> String {
        let spaced = text.lowercased().utf8.flatMap {
            $0 == 0x27 ? [0x20, $0] : (0x61...0x7A).contains($0) ? [$0] : [0x20]
        }
        return " " + String(decoding: Array(spaced.split(separator: 0x20).joined(separator: [0x20])), as: UTF8.self)
            + " "
    }

    private func found(in text: String) -> [String] {
        let words = Self.words(of: text)
        return avoided.filter { unsafe strstr(words, $0) != nil }
    }

    @Test("an avoided word is found, but not inside another word")
    func finds() {
        #expect(found(in: "Mend it: 'x' is no port") == [" mend ", " ' is no "])
        #expect(found(in: "recommended: 'x' is not a port, there is no port") == [])
    }

    @Test("no message or help text has one")
    func messages() {
        for file in SourceTree.sources where file.module != "TestSupport" {
            let lines = file.lines.filter { $0.utf8.contains(0x22) && !$0.drop { $0 == " " }.hasPrefix("//") }
            let literals = lines.flatMap { $0.split(separator: "\"", omittingEmptySubsequences: false).enumerated() }
                .filter { $0.offset % 2 == 1 && $0.element.utf8.contains(0x20) }
            #expect(found(in: literals.map(\.element).joined(separator: " x ")) == [], "Sources/\(file.path)")
        }
    }

    @Test("no page or runbook has one", arguments: [".", "Docs", "Inventory", "Runbooks", "Sources/HTMLReport"])
    func pages(folder: String) throws {
        let files = try FileManager.default.contentsOfDirectory(
            at: SourceTree.root.appending(path: folder),
            includingPropertiesForKeys: nil
        )
        for file in files
        where ["md", "yaml", "mustache"].contains(file.pathExtension) {
            let text = try String(contentsOf: file, encoding: .utf8)
            #expect(found(in: text) == [], "\(folder)/\(file.lastPathComponent)")
        }
    }
}
