import ClusterModel

/// Many read-only commands for one host as one command: one round trip, parsed apart here (Format.md, section 2).
package struct ProbeBatch: Sendable {
    package let command: RemoteCommand
    private let nonce: String
    private let count: Int
    /// Their sections are numbered after those of the probes.
    private let discoveries: [Discovery]

    /// Composes the batch.
    ///
    /// Probes run one after another, each in a subshell of its own; root if any needs it. The nonce and the probes' values are
    /// arguments, so the same probes give the same script, and the same digest in sudo's log. `names` become comments for its readers.
    package init(
        _ probes: [RemoteCommand],
        names: [String] = [],
        discovered: [Discovery: String] = [:],
        nonce: String = randomNonce()
    ) {
        // One end mark and the next begin mark are printed together: what is written at once travels in one packet.
        var script = #"q() { printf "\nRBP1 $probe_nonce %s\n" "$@"; printf "\nRBP1 $probe_nonce %s\n" "$@" >&2; }"#
        script += "\nprobe_nonce=$1\n"
        var arguments = [nonce] + probes.flatMap(\.arguments)
        discoveries = probes.flatMap(\.discoveries).uniqued
        for (index, discovery) in discoveries.enumerated() {
            let section = probes.count + index
            let report = #"q '\#(section) BEGIN'; printf %s "$\#(discovery.variable)"; q '\#(section) rc=0 END'"#
            script += discovery.lines(after: arguments.count) + (discovery.isKept ? report : "") + "\n"
            arguments += [discovered[discovery] ?? ""] + discovery.command.arguments
        }
        var used = 1
        if !probes.isEmpty { script += "q '0 BEGIN'\n" }
        for (index, probe) in probes.enumerated() {
            let own = probe.references(after: used)
            used += probe.arguments.count
            let next = index + 1 < probes.count ? " '\(index + 1) BEGIN'" : ""
            if index < names.count { script += "# fact \(names[index])\n" }
            script += "(set --\(own)\n\(probe.script)\n) </dev/null; q \"\(index) rc=$? END\"\(next)\n"
        }
        let privilege: RemoteCommand.Privilege = probes.contains { $0.privilege == .root } ? .root : .login
        command = RemoteCommand(joined: script, arguments, as: privilege)
        self.nonce = nonce
        count = probes.count
    }

    /// The results to keep for the session's next batch.
    package func discovered(in output: [UInt8]) -> [Discovery: String] {
        guard discoveries.contains(where: \.isKept) else { return [:] }
        let sections = sections(of: output)
        var results: [Discovery: String] = [:]
        for (index, discovery) in discoveries.enumerated() {
            guard let bytes = sections[count + index]?.bytes, !bytes.contains(0) else { continue }
            results[discovery] = String(validating: bytes, as: UTF8.self)
        }
        return results
    }

    /// What one probe printed, and its exit code.
    package struct Answer: Sendable, Hashable {
        package let exitCode: Int
        package let output: [UInt8]
        package let errorOutput: [UInt8]
        /// The admin machine's uptime when the batch was sent, and when the end of this answer arrived; nil if it was not measured.
        package var window: ClosedRange<Duration>?

        package init(exitCode: Int, output: [UInt8], errorOutput: [UInt8] = []) {
            self.exitCode = exitCode
            self.output = output
            self.errorOutput = errorOutput
        }

        /// With Unix line ends: probes echo files that were edited on Windows, and to Swift `\r\n` is no `\n`.
        package var text: String {
            let text = String(decoding: output, as: UTF8.self)
            return output.contains(UInt8(ascii: "\r")) ? text.replacing("\r\n", with: "\n") : text
        }
    }

    /// The answers in the order of the probes; nil for a probe whose lines are not all there.
    ///
    /// `window` says between which moments the host printed the first so many bytes of its output, if that was noted.
    package func answers(
        output: [UInt8],
        errorOutput: [UInt8],
        window: (Int) -> ClosedRange<Duration>? = { _ in nil }
    ) -> [Answer?] {
        let outputs = sections(of: output)
        let errors = sections(of: errorOutput)
        return (0..<count).map { index in
            guard let section = outputs[index] else { return nil }
            var answer = Answer(
                exitCode: section.exitCode,
                output: section.bytes,
                errorOutput: errors[index]?.bytes ?? []
            )
            answer.window = window(section.end)
            return answer
        }
    }

    private func sections(of stream: [UInt8]) -> [Int: (exitCode: Int, bytes: [UInt8], end: Int)] {
        let mark = Array("\nRBP1 \(nonce) ".utf8)
        var found: [Int: (exitCode: Int, bytes: [UInt8], end: Int)] = [:]
        var open: (index: Int, start: Int)?
        var position = 0
        while let at = nextMark(mark, in: stream, from: position) {
            guard let end = stream[(at + mark.count)...].firstIndex(of: UInt8(ascii: "\n")) else { break }
            let words = String(decoding: stream[(at + mark.count)..<end], as: UTF8.self).split(separator: " ")
            position = end
            guard let index = words.first.flatMap({ Int($0) }) else { continue }
            if words.count == 2, words[1] == "BEGIN" {
                open = (index, end + 1)
            } else if words.count == 3, words[1].hasPrefix("rc="), words[2] == "END", let begun = open,
                begun.index == index, let code = Int(words[1].dropFirst(3))
            {
                found[index] = (code, Array(stream[begun.start..<max(begun.start, at)]), end)
                open = nil
            }
        }
        return found
    }

    /// An empty section's end mark shares its leading newline with the begin line, so the search may start on it.
    private func nextMark(_ mark: [UInt8], in stream: [UInt8], from start: Int) -> Int? {
        var at = start
        while at <= stream.count - mark.count {
            if stream[at] == mark[0], stream[at + 1] == mark[1], stream[at...].starts(with: mark) { return at }
            at += 1
        }
        return nil
    }
}
