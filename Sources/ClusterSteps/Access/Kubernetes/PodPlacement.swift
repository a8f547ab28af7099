/// What a pod asks of a node, as `cluster-pods.sh` prints it; few pods are ever moved, so the texts are read only then.
struct PodPlacement: Codable, Sendable, Hashable {
    /// The requests of its containers, with blanks between them.
    var cpu = ""
    var memory = ""
    var selector = ""
    /// The alternatives of its required node affinity, each with `|` behind it.
    var affinity = ""
    /// `KEY=VALUE:EFFECT`; without `=VALUE` for any value.
    var tolerations = ""
    var claims = ""
    /// Whether it has a required anti-affinity, which usually keeps replicas on different nodes.
    var isSpread = false

    var requests: NodeResources { NodeResources(cpu: cpu, memory: memory, pods: "1") }

    func allows(labels: [String: String], taints: [String]) -> Bool {
        let alternatives = affinity.isEmpty ? [""] : affinity.split(separator: "|").map(String.init)
        return alternatives.contains { LabelSelector(labels: selector, expressions: $0).matches(labels) }
            && taints.allSatisfy { $0.hasSuffix(":PreferNoSchedule") || tolerates($0) }
    }

    private func tolerates(_ taint: String) -> Bool {
        func parts(of text: Substring) -> (key: Substring, value: Substring?, effect: Substring) {
            let pair = text.prefix { $0 != ":" }
            let key = pair.prefix { $0 != "=" }
            return (key, key == pair ? nil : pair.dropFirst(key.count + 1), text.dropFirst(pair.count + 1))
        }
        let taint = parts(of: taint[...])
        return tolerations.split(separator: " ").map(parts).contains { key, value, effect in
            (key.isEmpty || key == taint.key) && (value == nil || value == taint.value ?? "")
                && (effect.isEmpty || effect == taint.effect)
        }
    }
}

extension PodPlacement {
    init?(_ columns: [String]) {
        guard columns.count >= 7 else { return nil }
        self.init(
            cpu: columns[0],
            memory: columns[1],
            selector: columns[2],
            affinity: columns[3],
            tolerations: columns[4],
            claims: columns[5],
            isSpread: !columns[6].isEmpty
        )
    }
}

/// What a node has, or a pod requests.
struct NodeResources: Codable, Sendable, Hashable {
    private(set) var millicores: Int64
    private(set) var bytes: Int64
    private(set) var pods: Int64

    /// Each text has Kubernetes' quantities, which are added up.
    init(cpu: String, memory: String, pods: String) {
        millicores = Self.sum(of: cpu, times: 1000)
        bytes = Self.sum(of: memory)
        self.pods = Self.sum(of: pods)
    }

    func covers(_ other: Self) -> Bool { millicores >= other.millicores && bytes >= other.bytes && pods >= other.pods }

    mutating func add(_ other: Self, times factor: Int64) {
        millicores += other.millicores * factor
        bytes += other.bytes * factor
        pods += other.pods * factor
    }

    private static let units: [Substring: Double] = [
        "m": 1e-3, "k": 1e3, "M": 1e6, "G": 1e9, "T": 1e12, "Ki": 0x1p10, "Mi": 0x1p20, "Gi": 0x1p30, "Ti": 0x1p40,
    ]

    private static func sum(of quantities: String, times scale: Double = 1) -> Int64 {
        let values = quantities.split(separator: " ").map { text -> Double in
            let number = text.prefix { $0.isNumber || $0 == "." }
            return Double(text) ?? (Double(number) ?? 0) * (units[text.dropFirst(number.count)] ?? 0)
        }
        let total = values.reduce(0, +) * scale
        return total > 0 ? Int64(min(total.rounded(), 1e14)) : 0
    }
}
