package import ClusterModel

/// A program on a host that was killed because it took too long (Format.md, section 2).
package struct SlowProgram: Sendable, Hashable, CustomStringConvertible {
    /// Its name and its first argument.
    package let command: String
    package let seconds: Int

    init?(line: Substring) {
        guard let match = line.wholeMatch(of: /timeout after ([0-9]+) s: (.+)/), let seconds = Int(match.1) else {
            return nil
        }
        command = String(match.2)
        self.seconds = seconds
    }

    package var description: String { "`\(command)` did not end within \(seconds) s" }

    package var message: OperatorMessage {
        OperatorMessage(.deadline, "the host is slow: \(self)", next: TimeoutFactor.advice)
    }
}

extension ProbeBatch.Answer {
    /// The programs of this probe that ran into their timeout; what the probe printed about them is incomplete.
    package var slowPrograms: [SlowProgram] {
        String(decoding: errorOutput, as: UTF8.self).split(separator: "\n").compactMap(SlowProgram.init)
    }
}
