import ClusterModel
import RunEngine

/// Everything that is swap on a host, or would be after its next boot.
struct SwapState: Fact {
    static let name = "host.swap"

    init() {}

    /// A unit that would turn swap on at boot.
    struct Unit: Codable, Sendable, Hashable {
        enum Origin: String, Codable, Sendable, Hashable {
            /// Its file is in `/etc/systemd/system`.
            case own
            case installed
            /// systemd makes it at each boot, as for a partition whose GPT type is swap.
            case generated
            /// The generator of zram makes it, as `source` says.
            case zram
            /// A service that calls `swapon`, and may do other things besides.
            case caller
        }

        let name: String
        let origin: Origin
        let source: String?

        init(_ name: String, _ origin: Origin, source: String? = nil) {
            (self.name, self.origin, self.source) = (name, origin, source)
        }

        /// Includes what the unit turns on, if its name shows that: swap units are named after their path.
        var displayName: String {
            switch origin {
            case .own, .installed: name
            case .caller: "\(name), which calls swapon"
            case .zram: "\(source ?? "zram-generator") (\(name))"
            case .generated:
                path.hasPrefix("/dev/")
                    ? "the partition \(path), whose GPT type is swap (\(name))" : "\(name), which is generated"
            }
        }

        /// What `systemd-escape --unescape --path` gives.
        var path: String {
            var bytes: [UInt8] = [UInt8(ascii: "/")]
            var rest = Array(name.utf8.dropLast(name.hasSuffix(".swap") ? 5 : 0))[...]
            while let byte = rest.popFirst() {
                if byte == UInt8(ascii: "\\"), rest.first == UInt8(ascii: "x"),
                    let value = UInt8(String(decoding: rest.dropFirst().prefix(2), as: UTF8.self), radix: 16)
                {
                    bytes.append(value)
                    rest = rest.dropFirst(3)
                } else {
                    bytes.append(byte == UInt8(ascii: "-") ? UInt8(ascii: "/") : byte)
                }
            }
            return String(decoding: bytes, as: UTF8.self)
        }
    }

    struct Value: Codable, Sendable, Hashable {
        let active: [String]
        /// Lines that the next boot would act on, as they stand.
        let fstab: [String]
        /// Units, not generated from fstab, that would turn swap on.
        let units: [Unit]
        /// Configuration of Azure's agent, where it makes swap at boot.
        let agent: String?
        /// rc.local and cron files that call `swapon`; nil for none.
        let scripts: [String]?
        let kubeletAllowsSwap: Bool
        /// Nil where the host does not report it, and in what a plan relies on: it changes all the time.
        var memory: Memory?
    }

    struct Memory: Codable, Sendable, Hashable {
        /// Bytes that are in swap.
        let swapped: Int64
        let available: Int64

        /// Whether all of it would fit into memory, and something be left.
        var hasRoom: Bool { swapped + (128 << 20) <= available || swapped == 0 }
    }

    /// The kubelet's flags are wherever its unit reads them from, and its configuration where they say.
    var command: RemoteCommand {
        RemoteCommand(Script.swapState).using(.kubelet)
    }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        let output = try SectionedOutput(complete: answer)
        // Both in KiB.
        let memory = ((try? output.lines("memory")) ?? []).compactMap { Int64($0) }
        // Nothing else starts swap units and what generators make; services do as they like.
        let isTargetMasked = try output.line("target") == "masked"
        let masked = Set(try output.lines("masked"))
        var units = try output.rows("units").compactMap { row in
            row.count == 2 ? Unit.Origin(rawValue: row[1]).map { Unit(row[0], $0) } : nil
        }
        for (device, file) in ZramConfiguration(try output.lines("zram")).swaps {
            let unit = "dev-\(device).swap"
            units.removeAll { $0.name == unit }
            if !masked.contains(unit) { units.append(Unit(unit, .zram, source: file)) }
        }
        let scripts = try output.lines("scripts")
        return Value(
            active: try output.lines("active"),
            fstab: isTargetMasked ? [] : try output.lines("fstab"),
            units: units.filter { !isTargetMasked || !$0.name.hasSuffix(".swap") },
            agent: try output.lines("agent").first,
            scripts: scripts.isEmpty ? nil : scripts,
            kubeletAllowsSwap: Self.allowsSwap(try output.lines("kubelet")),
            memory: memory.count == 2 ? Memory(swapped: memory[1] << 10, available: memory[0] << 10) : nil
        )
    }

    /// `failSwapOn: false`, or `--fail-swap-on=false` in any form that Go reads; the flag overrides the file.
    static func allowsSwap(_ lines: [String]) -> Bool {
        let words = lines.map { $0.filter { !$0.isWhitespace && $0 != "\"" } }
        guard let flag = words.last(where: { $0.hasPrefix("--fail-swap-on") }) else {
            return words.last { $0.hasPrefix("failSwapOn:") } == "failSwapOn:false"
        }
        return ["0", "f", "false"].contains(flag.split(separator: "=").last?.lowercased())
    }

    func bound(_ value: Value) throws -> JSONValue? {
        var bound = value
        bound.memory = nil
        return try JSONValue(encoding: bound)
    }
}
