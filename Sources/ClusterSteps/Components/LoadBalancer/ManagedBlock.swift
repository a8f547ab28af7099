import ClusterModel
import RunEngine

/// Lines that Rollbook wrote into a load balancer's file, between two marks.
///
/// The first mark names the cluster, because clusters share load balancers. It also has a digest of the lines, so a change
/// by hand is found without any record elsewhere.
struct ManagedBlock: Hashable {
    /// What a block is about; a cluster has at most one of each in a program's files.
    enum Subject: String, CaseIterable {
        case api = "Kubernetes API"
        case ingress

        var mark: String { ManagedBlock.begin + rawValue }
    }

    static let begin = "# BEGIN rollbook: "
    static let end = "# END rollbook"

    /// With its marks.
    let lines: [String]

    init(lines: [String]) { self.lines = lines }

    init(_ body: [String], about subject: Subject, of cluster: ClusterID) {
        lines = ["\(subject.mark) of \(cluster) \(Self.digest(of: body))"] + body + [Self.end]
    }

    var body: [String] { Array(lines.dropFirst().dropLast()) }

    var subject: Subject? { Subject.allCases.first { lines.first?.hasPrefix($0.mark) == true } }

    /// The cluster's id; nil in blocks of releases that wrote none.
    var cluster: String? { mark.count > 1 && mark[0] == "of" ? mark[1] : nil }

    var isChangedByHand: Bool { mark.last != Self.digest(of: body) }

    /// The words of the first mark behind its fixed beginning.
    private var mark: [String] { String((lines.first ?? "").dropFirst(subject?.mark.count ?? 0)).words }

    private static func digest(of body: [String]) -> String { String(Array(body.asText.utf8).sha256.prefix(12)) }
}

/// Distinguishes one cluster's block from those of other clusters.
struct BlockOwner {
    let cluster: ClusterID
    var subject = ManagedBlock.Subject.api
    /// Whether these lines show that they are this cluster's: by its masters, or by its VIP.
    let recognises: ([String]) -> Bool

    func owns(_ block: ManagedBlock) -> Bool {
        guard block.subject == subject else { return false }
        guard let named = block.cluster else { return recognises(block.body) }
        return named == cluster.text
    }
}

extension BalancerFiles {
    /// The place of the owner's block.
    var managed: Span? { marked.first { owner?.owns(block(at: $0)) == true } }

    var isChangedByHand: Bool { managed.map { block(at: $0).isChangedByHand } ?? false }

    /// False where the owner's block has nothing of the cluster but its id.
    var hasRecognisedBlock: Bool { managed.map { owner?.recognises(block(at: $0).body) == true } ?? true }

    /// Writes the owner's block: where it is, or else in place of the first of `spans`, and removes the others.
    mutating func manage(_ body: [String], replacing spans: [Span]) {
        guard let owner else { return }
        // A new mark alone is not worth a reload.
        if let managed, block(at: managed).body == body, !isChangedByHand { return }
        let places = managed.map { [$0] } ?? spans
        for (index, span) in places.enumerated().sorted(by: { $0.1.range.lowerBound > $1.1.range.lowerBound }) {
            self[span] = index == 0 ? ManagedBlock(body, about: owner.subject, of: owner.cluster).lines : []
        }
    }

    /// Replaces lines; if they lie in the owner's block, that does not count as a change by hand.
    mutating func replace(_ span: Span, with lines: [String]) {
        guard let managed, managed.contains(span), !isChangedByHand else {
            self[span] = lines
            return
        }
        var body = block(at: managed).body
        let start = span.range.lowerBound - managed.range.lowerBound - 1
        body.replaceSubrange(start..<start + span.range.count, with: lines)
        manage(body, replacing: [])
    }

    /// Refuses to replace a block that only has this cluster's id, which a copied inventory has too.
    func requireRecognisedBlock(lacking what: String) throws {
        guard let owner, let managed, !hasRecognisedBlock else { return }
        throw OperatorMessage.refusal(
            "Rollbook's block in \(managed.path) is marked '\(owner.cluster)', but \(what)",
            next:
                "if another inventory has that id, change cluster.id here; if the block is this cluster's: --overwrite"
        )
    }

    /// Refuses to lose what an operator changed inside the block; `wanted` has the block that would replace it.
    func requireUnchanged(toward wanted: Self) throws {
        guard isChangedByHand, let managed else { return }
        let changed = wanted.changes.flatMap(\.diff).filter { !$0.hasPrefix(" ") && !$0.contains(ManagedBlock.begin) }
        guard !changed.isEmpty else { return }
        let place =
            owner?.subject == .api ? "keep the change in a template of your own" : "move the change out of the block"
        let lost = changed.map { $0.words.joined(separator: " ") }.joined(separator: " | ")
        throw OperatorMessage.refusal(
            "Rollbook's block in \(managed.path) was changed by hand; a run would do this: \(lost)",
            next: "\(place), or drop it with --overwrite"
        )
    }

    /// Refuses edits that reach into another cluster's block, whatever led to them.
    func requireOthersUntouched() throws {
        guard let owner else { return }
        let before = unedited
        let now = marked.map(block)
        for span in before.marked {
            let block = before.block(at: span)
            guard !owner.owns(block), !now.contains(block) else { continue }
            let whose = block.cluster.map { "the cluster '\($0)'" } ?? "another cluster"
            throw OperatorMessage.refusal(
                "the change would reach into Rollbook's block for \(whose), \(span.path) line \(span.range.lowerBound + 1)",
                next: "if it is this cluster's, write 'API of \(owner.cluster)' before the digest in that line"
            )
        }
    }

    private func block(at span: Span) -> ManagedBlock { ManagedBlock(lines: self[span]) }

    /// The blocks of all clusters.
    ///
    /// A begin mark without its own end mark starts no block.
    private var marked: [Span] {
        spans { lines, index in
            guard lines[index].hasPrefix(ManagedBlock.begin) else { return nil }
            let next = lines[(index + 1)...].firstIndex { $0 == ManagedBlock.end || $0.hasPrefix(ManagedBlock.begin) }
            guard let next, lines[next] == ManagedBlock.end else { return nil }
            return next + 1
        }
    }
}
