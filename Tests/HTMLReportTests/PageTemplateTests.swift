import Testing

@testable import HTMLReport

@Suite("The templates of pages")
struct PageTemplateTests {
    private func page(_ source: String, _ fields: Fields) throws -> String {
        let row = try PageTemplate(Array("<{{name}}>\n".utf8))
        return try PageTemplate(Array(source.utf8), including: ["row": row]).render(fields)
    }

    @Test("a value is escaped unless it has three braces, and is never read as a tag")
    func values() throws {
        let fields: Fields = ["text": "<{{count}}>", "count": 3]
        #expect(try page("{{text}} {{{text}}} {{count}}", fields) == "&lt;{{count}}&gt; <{{count}}> 3")
    }

    @Test("a section repeats for a list, and its own fields hide those around it")
    func sections() throws {
        let rows: [Fields] = [["name": "a"], [:], ["name": false]]
        let fields: Fields = ["rows": rows, "name": "outer", "empty": [Fields]()]
        #expect(
            try page("{{#rows}}[{{#name}}{{name}}{{/name}}{{^name}}-{{/name}}]{{/rows}}", fields) == "[a][outer][-]"
        )
        #expect(try page("{{#empty}}x{{/empty}}{{^empty}}none{{/empty}}", fields) == "none")
    }

    @Test("a tag that stands alone leaves no empty line, and a value keeps its line")
    func lines() throws {
        let fields: Fields = ["rows": [["name": "a"], ["name": "b"]] as [Fields], "end": "z"]
        #expect(try page("{{#rows}}\n{{> row}}\n{{/rows}}\n{{end}}\n", fields) == "<a>\n<b>\nz\n")
    }

    @Test(
        "a mistake in a template is named",
        arguments: [
            ("{{name", PageTemplate.Mistake.tagNotClosed), ("{{#a}}", .sectionNotClosed("a")),
            ("{{#a}}{{/b}}", .sectionNotOpen("b")), ("{{> other}}", .noSuchTemplate("other")),
        ]
    )
    func mistakes(source: String, mistake: PageTemplate.Mistake) {
        #expect(throws: mistake) { try page(source, [:]) }
    }
}
