import ClusterModel
import RunEngine

/// The difference between some objects of a backup and the live cluster, as one action for each, in an order that works.
struct ObjectPlan {
    enum Action: Hashable {
        case create(ObjectValue)
        /// With the live object's version in it, so that a later change is not lost.
        case overwrite(ObjectValue, diff: [String])
        /// A volume whose claim was deleted is made to wait for the restored one.
        case reserve(ObjectValue)
        /// An earlier run restored it before its owner.
        case repairOwners
        case same
        case differs(in: [String], why: String)
        case leaveOut(why: String)
        /// A volume that a live claim lacks, and that is not created.
        case lost(why: String)
    }

    struct Entry {
        let object: ClusterObject
        var action: Action
        var remark: String?
    }

    private(set) var entries: [Entry]

    /// Those of a backup's objects that the live cluster is asked about.
    static func candidates(among all: [ClusterObject]) -> [ClusterObject] {
        all.filter { $0.reasonToLeaveOut(among: all) == nil }
    }

    init(_ all: [ClusterObject], live: LiveObjects.Value, overwrites: Bool) throws(OperatorMessage) {
        entries = []
        for object in all.sorted(by: { ($0.rank, $0.label) < ($1.rank, $1.label) }) {
            if let why = object.reasonToLeaveOut(among: all) {
                entries.append(Entry(object: object, action: .leaveOut(why: why)))
            } else if Self.awaitsAdoption(object, live) {
                entries.append(Entry(object: object, action: .create(object.forCreating)))
            } else if let present = live.objects[object.path] {
                entries.append(
                    Entry(object: object, action: try Self.action(on: present, toBe: object, overwrites: overwrites))
                )
            } else {
                try requireServed(object, live)
                entries.append(Entry(object: object, action: .create(object.forCreating)))
            }
        }
        let candidates = Self.candidates(among: all)
        for index in entries.indices where entries[index].action == .same {
            let object = entries[index].object
            let hasOwnerHere = object.owners.contains { owner in
                candidates.contains { $0.resource.kind == owner["kind"]?.text && $0.name == owner["name"]?.text }
            }
            if hasOwnerHere, live.objects[object.path]?.isRestoredWithoutOwners == true {
                entries[index].action = .repairOwners
            }
        }
        try pairClaimsWithVolumes(live)
        returnVolumesToLostClaims(live)
    }

    /// An earlier attempt has created the namespace, and Kubernetes has put its own account `default` in the place of the backup's.
    private static func awaitsAdoption(_ object: ClusterObject, _ live: LiveObjects.Value) -> Bool {
        guard object.isDefaultAccount, !object.forCreating.isBlankAccount else { return false }
        return live.objects[object.path]?.isBlankAccount == true
            && live.objects["/api/v1/namespaces/\(object.namespace ?? "")"]?.isRestored == true
    }

    private static func action(
        on live: ObjectValue,
        toBe object: ClusterObject,
        overwrites: Bool
    ) throws(OperatorMessage) -> Action {
        // A volume may be on its way out, and is judged with its claim.
        guard !live.isBeingDeleted || (object.isOf("persistentvolumes") && object.isNeededOnly) else {
            throw .refusal(
                "\(object.label) is being deleted in the cluster, and cannot be made again until it is gone",
                next:
                    "kubectl \(object.namespace.map { "-n \($0) " } ?? "")describe \(object.label) shows what holds it"
            )
        }
        if object.isNeededOnly { return .same }
        let wanted = object.overwriting(live)
        let difference = ObjectDifference(from: ClusterObject(live, of: object.resource).overwriting(live), to: wanted)
        if difference.paths.isEmpty { return .same }
        if let why = object.reasonToKeep(live) { return .differs(in: difference.paths, why: why) }
        guard overwrites else { return .differs(in: difference.paths, why: "overwrite=true would replace it") }
        return .overwrite(wanted, diff: difference.lines(hidingValues: object.isOf("secrets")))
    }

    /// A custom resource may have its CRD created before it.
    private func requireServed(_ object: ClusterObject, _ live: LiveObjects.Value) throws(OperatorMessage) {
        guard live.unserved.contains(object.collection) else { return }
        let isComing = entries.contains { entry in
            guard case .create = entry.action else { return false }
            return entry.object.isOf("customresourcedefinitions.apiextensions.k8s.io")
                && entry.object.name == object.resource.fullName
        }
        if isComing { return }
        throw .refusal(
            "the cluster no longer serves \(object.resource.fullName) in \(object.resource.apiVersion), the version of \(object.label)",
            next: "restore the others with --set objects=…, and convert this one by hand: rollbook backups export"
        )
    }

    /// Decides for each claim that comes back which volume it gets.
    ///
    /// A volume is touched only for the sake of such a claim.
    private mutating func pairClaimsWithVolumes(_ live: LiveObjects.Value) throws(OperatorMessage) {
        for volume in entries.indices
        where entries[volume].object.isOf("persistentvolumes") && entries[volume].object.isNeededOnly {
            entries[volume].action =
                live.objects[entries[volume].object.path] == nil ? .leaveOut(why: "no restored claim gets it") : .same
        }
        for claim in entries.indices where entries[claim].object.isOf("persistentvolumeclaims") {
            guard case .create(var wanted) = entries[claim].action, let name = wanted["spec", "volumeName"]?.text else {
                continue
            }
            let volume = entries.firstIndex { $0.object.isOf("persistentvolumes") && $0.object.name == name }
            if let volume, let action = try Self.action(on: entries[volume].object, for: entries[claim].object, live) {
                entries[volume].action = action
                entries[claim].remark = "binds to its volume \(name)"
            } else {
                wanted["spec", "volumeName"] = nil
                wanted["metadata", "annotations", "volume.kubernetes.io/selected-node"] = nil
                entries[claim].action = .create(wanted)
                let source = (wanted["spec", "dataSourceRef"] ?? wanted["spec", "dataSource"]).map {
                    "one from the \($0["kind"]?.text ?? "source") \($0["name"]?.text ?? ""), and waits until that exists"
                }
                entries[claim].remark =
                    "its volume \(name) was deleted with its data: it gets " + (source ?? "a new, EMPTY one")
            }
        }
    }

    /// A claim that has outlived its volume is `Lost` until a volume of that name has the claim's UID.
    private mutating func returnVolumesToLostClaims(_ live: LiveObjects.Value) {
        for index in entries.indices {
            let volume = entries[index].object
            guard live.objects[volume.path] == nil, let claim = volume.claimPath.flatMap({ live.objects[$0] }),
                claim["spec", "volumeName"]?.text == volume.name, !claim.isBeingDeleted
            else { continue }
            guard Self.mayStillHaveStorage(volume) else {
                entries[index].action = .lost(
                    why: "it had the policy Delete; if its storage is still there, name it in objects"
                )
                continue
            }
            var wanted = volume.forCreating
            wanted["spec", "claimRef", "uid"] = claim["metadata", "uid"]
            entries[index].action = .create(wanted)
            entries[index].remark = "its claim has lost it, and gets it back"
        }
    }

    private static func mayStillHaveStorage(_ volume: ClusterObject) -> Bool {
        volume.isNamed || volume.value["spec", "persistentVolumeReclaimPolicy"]?.text == "Retain"
    }

    /// Nil if the storage is gone, or going.
    private static func action(
        on volume: ClusterObject,
        for claim: ClusterObject,
        _ live: LiveObjects.Value
    ) throws(OperatorMessage) -> Action? {
        guard let present = live.objects[volume.path] else {
            return mayStillHaveStorage(volume) ? .create(volume.forCreating) : nil
        }
        guard let holder = present["spec", "claimRef"] else { return .same }
        let (namespace, name) = (holder["namespace"]?.text, holder["name"]?.text ?? "")
        guard namespace == claim.namespace, name == claim.name else {
            throw .refusal(
                "the volume \(volume.name) of \(claim.label) belongs to the claim \(namespace ?? "")/\(name) now",
                next: "create the claim yourself, with the volume that it should have; then plan again"
            )
        }
        guard !present.isBeingDeleted else {
            throw .refusal(
                "the volume \(volume.name) of \(claim.label) is being deleted",
                next: "plan again when it is gone"
            )
        }
        guard holder["uid"] != nil else { return .same }
        guard present["spec", "persistentVolumeReclaimPolicy"]?.text == "Retain" else {
            throw .refusal(
                "the volume \(volume.name) of \(claim.label) is about to be wiped by its reclaim policy",
                next:
                    "to save it, at once: kubectl patch pv \(volume.name) -p '{\"spec\":{\"persistentVolumeReclaimPolicy\":\"Retain\"}}'"
            )
        }
        return .reserve(present.reservedByNameOnly)
    }
}

extension ObjectPlan.Entry {
    var isChange: Bool {
        switch action {
        case .create, .overwrite, .reserve, .repairOwners: true
        case .same, .differs, .leaveOut, .lost: false
        }
    }

    /// The cluster stays unlike the backup, in a way that an operator should know of.
    var isWorthAWarning: Bool {
        switch action {
        case .differs, .lost: true
        case .create, .overwrite, .reserve, .repairOwners, .same, .leaveOut: false
        }
    }

    /// What a plan and a report say of it.
    var line: String {
        let what =
            switch action {
            case .create: "create"
            case .overwrite: "overwrite"
            case .reserve: "reserve for its restored claim"
            case .repairOwners: "give it its owners back"
            case .same: "is there"
            case .differs(let paths, let why):
                "stays, and differs in \(paths.prefix(4).listed)\(paths.count > 4 ? ", …" : ""); \(why)"
            case .leaveOut(let why): "left out: \(why)"
            case .lost(let why): "its claim has lost it; \(why)"
            }
        return "\(object.label): \(what)" + (remark.map { "; \($0)" } ?? "")
    }
}

/// The fields in which two objects differ.
struct ObjectDifference {
    private let old: [String: ObjectValue]
    private let new: [String: ObjectValue]
    let paths: [String]

    /// kubectl's copy of the whole object, which has a Secret's values too.
    private static let lastApplied = "metadata.annotations.kubectl.kubernetes.io/last-applied-configuration"

    init(from old: ObjectValue, to new: ObjectValue) {
        let (before, after) = (Dictionary(old.flattened()) { $1 }, Dictionary(new.flattened()) { $1 })
        self.old = before
        self.new = after
        paths = Set(before.keys).union(after.keys).filter { before[$0] != after[$0] && $0 != Self.lastApplied }.sorted()
    }

    /// A variable's value is hidden too: its name, which would tell a password, is on another line.
    func lines(hidingValues: Bool) -> [String] {
        func text(of values: [String: ObjectValue], _ whose: String) -> [UInt8] {
            let lines = paths.compactMap { path in
                let isHidden = hidingValues || path.contains(".env[")
                return values[path].map { "\(path): \(isHidden ? "(hidden: \(whose))" : String($0.json.prefix(200)))" }
            }
            return Array(lines.asText.utf8)
        }
        return LineDiff(text(of: old, "the cluster's"), text(of: new, "the backup's")).lines
    }
}
