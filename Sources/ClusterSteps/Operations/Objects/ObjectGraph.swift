import ClusterModel

/// The objects of a namespace, with the way from each to its owners.
struct ObjectGraph {
    let all: [ClusterObject]
    private let byKindAndName: [[String]: [ClusterObject]]
    /// The paths of the objects that control ready pods which are meant to keep running.
    private(set) var serving: Set<String> = []

    /// Owners can name each other in a circle.
    static let longestChain = 8

    init(_ all: [ClusterObject]) {
        self.all = all
        byKindAndName = Dictionary(grouping: all) { [$0.resource.kind, $0.name] }
        for workload in all where workload.keepsRunningPods && workload.readyPods > 0 {
            let controllers = sequence(first: workload) { [self] in $0.controller.flatMap(owner) }
            serving.formUnion(controllers.prefix(Self.longestChain).map(\.path))
        }
    }

    /// What an entry of `ownerReferences` names; nil if that is not among the objects.
    func owner(_ reference: JSONValue) -> ClusterObject? {
        byKindAndName[[reference["kind"]?.stringValue ?? "", reference["name"]?.stringValue ?? ""]]?
            .first { $0.value["metadata", "uid"] == reference["uid"] }
    }

    /// The controller of its controller, and so on, as far as the objects go; the object itself if it has none.
    func root(of object: ClusterObject) -> ClusterObject {
        var root = object
        for _ in 0..<Self.longestChain {
            guard let next = root.controller.flatMap(owner) else { break }
            root = next
        }
        return root
    }
}
