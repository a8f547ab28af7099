/// The releases of containerd that a node goes through on its way to a wanted one.
///
/// Source: containerd's RELEASES.md, "Upgrade Path".
package struct ContainerdRoute: Sendable, Hashable {
    /// A release, such as 2.1, which stands for its newest patch; or one patch of it.
    package struct Wanted: Sendable, Hashable, CustomStringConvertible {
        package let least: ProgramVersion
        package let isExact: Bool

        package init?(_ text: String) {
            guard let match = text.wholeMatch(of: /v?([0-9]+)\.([0-9]+)(\.[0-9]+)?/),
                let version = ProgramVersion("\(match.1).\(match.2)\(match.3 ?? ".0")")
            else { return nil }
            least = version
            isExact = match.3 != nil
        }

        package var description: String { isExact ? least.description : least.release }

        package func admits(_ version: ProgramVersion) -> Bool {
            isExact ? version == least : version.release == least.release
        }
    }

    package struct Step: Sendable, Hashable {
        package let from: ProgramVersion
        package let to: ProgramVersion

        /// A patch, the next minor, or one of the jumps that containerd tests.
        package var isSupported: Bool {
            if let minors = to.minors(ahead: from) { return minors == 0 || minors == 1 }
            return [["1.6", "2.0"], ["1.7", "2.0"], ["1.7", "2.3"]].contains([from.release, to.release])
        }
    }

    package let steps: [Step]

    /// The shortest supported path through the available versions.
    ///
    /// If there is none, the path goes through every release in between, which keeps each jump as short as possible.
    package init(from installed: ProgramVersion, to destination: ProgramVersion, offered: [ProgramVersion]) {
        let between = offered.filter {
            $0 > installed && $0 < destination && $0.release != installed.release && $0.release != destination.release
        }
        let stops = Dictionary(grouping: between, by: \.release).compactMap { $0.value.max() }.sorted() + [destination]
        var ways: [ProgramVersion: [Step]] = [installed: []]
        for stop in stops {
            let supported = ways.sorted { $0.key > $1.key }
                .map { $0.value + [Step(from: $0.key, to: stop)] }
                .filter { $0.allSatisfy(\.isSupported) }
            ways[stop] = supported.min { $0.count < $1.count }
        }
        steps = ways[destination] ?? zip([installed] + stops, stops).map { Step(from: $0, to: $1) }
    }
}
