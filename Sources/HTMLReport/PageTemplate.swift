import ClusterModel

/// What a template sees: names and values; a value that is absent is `false`, never missing.
typealias Fields = [String: any Sendable]

/// A built-in page with places for values, in the part of Mustache's notation that the pages use.
///
/// `{{name}}` is an escaped value, and `{{{name}}}` a value as it is. `{{#name}}…{{/name}}` is repeated for a list and left out for
/// `false`, and `{{^name}}` is its opposite. `{{> name}}` is another template. swift-mustache and Stencil import all of Foundation,
/// which would add ICU's tables and double the size of the program.
struct PageTemplate {
    /// A mistake in the text of a template.
    enum Mistake: Error, Equatable {
        case tagNotClosed
        case sectionNotClosed(String)
        case sectionNotOpen(String)
        case noSuchTemplate(String)
    }

    private enum Part {
        case text(String)
        case value(String, isEscaped: Bool)
        case section(String, isInverted: Bool, [Part])
    }

    private let parts: [Part]

    init(_ source: [UInt8], including others: [String: PageTemplate] = [:]) throws(Mistake) {
        var reader = Reader(source: source, others: others)
        parts = try reader.parts(until: nil)
    }

    func render(_ fields: Fields) -> String {
        var page = ""
        Self.render(parts, in: [fields], to: &page)
        return page
    }

    /// `scopes` ends with the innermost section's fields, which hide those of the same name around them.
    private static func render(_ parts: [Part], in scopes: [Fields], to page: inout String) {
        func lookUp(_ name: String) -> (any Sendable)? { scopes.last { $0[name] != nil }?[name] }
        for part in parts {
            switch part {
            case .text(let text): page += text
            case .value(let name, let isEscaped):
                let text = lookUp(name).map { String(describing: $0) } ?? ""
                page += isEscaped ? text.withLoginsMasked.escapedForTerminal.escapedForPage : text
            case .section(let name, isInverted: false, let inner):
                for row in rows(of: lookUp(name)) { render(inner, in: scopes + [row], to: &page) }
            case .section(let name, isInverted: true, let inner):
                if rows(of: lookUp(name)).isEmpty { render(inner, in: scopes, to: &page) }
            }
        }
    }

    /// The fields for each time that a section is shown.
    private static func rows(of value: (any Sendable)?) -> [Fields] {
        switch value {
        case nil: []
        case let isShown as Bool: isShown ? [[:]] : []
        case let list as [Fields]: list
        case let fields as Fields: [fields]
        default: [[:]]
        }
    }

    private struct Reader {
        let source: [UInt8]
        let others: [String: PageTemplate]
        var position = 0

        /// Reads up to the end of the section, or of the template.
        mutating func parts(until section: String?) throws(Mistake) -> [Part] {
            var parts: [Part] = []
            while let start = source[position...].firstRange(of: Array("{{".utf8)) {
                parts.append(.text(String(decoding: source[position..<start.lowerBound], as: UTF8.self)))
                let (sign, name) = try tag(at: start)
                switch sign {
                case "#", "^": parts.append(.section(name, isInverted: sign == "^", try self.parts(until: name)))
                case "/":
                    guard name == section else { throw .sectionNotOpen(name) }
                    return parts
                case ">":
                    guard let other = others[name] else { throw .noSuchTemplate(name) }
                    parts += other.parts
                default: parts.append(.value(name, isEscaped: sign != "{"))
                }
            }
            if let section { throw .sectionNotClosed(section) }
            return parts + [.text(String(decoding: source[position...], as: UTF8.self))]
        }

        /// Reads one tag; a tag that is no value and stands alone takes its line with it.
        private mutating func tag(at start: Range<Int>) throws(Mistake) -> (sign: Character?, name: String) {
            let rest = source[start.upperBound...]
            let closing = rest.first == UInt8(ascii: "{") ? "}}}" : "}}"
            guard let end = rest.firstRange(of: Array(closing.utf8)) else { throw .tagNotClosed }
            let text = String(decoding: rest[..<end.lowerBound], as: UTF8.self)
            position = end.upperBound
            guard let sign = text.first, "#^/>{".contains(sign) else { return (nil, text) }

            let newline = UInt8(ascii: "\n")
            let startsLine = start.lowerBound == 0 || source[start.lowerBound - 1] == newline
            if sign != "{", startsLine, source[position...].first == newline { position += 1 }
            return (sign, String(text.dropFirst().drop { $0 == " " }))
        }
    }
}
