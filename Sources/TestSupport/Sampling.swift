import Foundation

/// How much of a crash matrix is tried: a sample in `make test`, everything in `make endurance`.
package enum Sampling {
    /// `ROLLBOOK_CRASH_DEPTH2`: how many pairs of crashes are tried, or `all`.
    package static let depth = ProcessInfo.processInfo.environment["ROLLBOOK_CRASH_DEPTH2"]
    /// Whether every single point is tried.
    package static var isWhole: Bool { depth != nil }
}

extension Collection {
    /// `wanted` elements, spread evenly and always the same; all of them if `Sampling.isWhole`.
    package func sampled(_ wanted: Int) -> [Element] {
        let all = Array(self)
        guard !Sampling.isWhole, all.count > wanted else { return all }
        var random = SplitMix64(seed: UInt64(all.count))
        // One from each stretch, at no fixed distance: cases come in repeating patterns.
        return (0..<wanted).map {
            all[Int.random(in: $0 * all.count / wanted..<($0 + 1) * all.count / wanted, using: &random)]
        }
    }
}
