import ClusterModel

extension ObjectPlan {
    /// Creates an object that was not requested only if another object needs it.
    ///
    /// Returns entries for what is needed, and is neither in the cluster nor in the backup.
    mutating func followNeeds(_ live: LiveObjects.Value) -> [Entry] {
        let places = Dictionary(entries.enumerated().map { ($1.object.path, $0) }) { first, _ in first }
        let (users, required) = usersOfObjects(places)
        for index in entries.indices {
            let object = entries[index].object
            guard object.isNeededOnly, object.isOnlyForItsUsers, case .create = entries[index].action else { continue }
            guard let user = users[object.path] else {
                entries[index].action = .leaveOut(.notNeeded)
                continue
            }
            if let why = object.reasonToOnlyName { entries[index].action = .missing(why: why) }
            entries[index].remark = "\(user.label) needs it"
        }
        var missing: [Entry] = []
        for (path, need) in required.sorted(by: { $0.key < $1.key }) where live.objects[path] == nil {
            let why =
                "\(users[path]?.label ?? "") needs it, and this backup lacks it: create it, or restore it from an older backup"
            guard let place = places[path] else {
                missing.append(Entry(object: need, action: .missing(why: why)))
                continue
            }
            if entries[place].action == .leaveOut(.wasBeingDeleted) { entries[place].action = .missing(why: why) }
        }
        return missing
    }

    /// By path: the first user of each needed object, and the objects without which a user cannot work.
    private func usersOfObjects(
        _ places: [String: Int]
    ) -> (users: [String: ClusterObject], required: [String: ClusterObject]) {
        var users: [String: ClusterObject] = [:]
        var required: [String: ClusterObject] = [:]
        let bindings = graph.all.filter { !$0.boundAccounts.isEmpty }
        var waiting = graph.runnable.filter { object in
            !object.isNeededOnly && places[graph.root(of: object).path].map { entries[$0].endsAsSaved } == true
        }[...]
        while let user = waiting.popFirst() {
            var needs = user.needs
            needs += bindings.filter { $0.boundAccounts.contains(user.path) }.map {
                ObjectNeed(object: $0, isRequired: false)
            }
            needs += graph.all.volume(of: user).map { [ObjectNeed(object: $0, isRequired: false)] } ?? []
            for need in needs {
                let path = need.object.path
                if need.isRequired, !need.object.isMadeByKubernetes { required[path] = need.object }
                guard users[path] == nil else { continue }
                users[path] = user
                if let found = places[path].map({ entries[$0].object }), found.isNeededOnly { waiting.append(found) }
            }
        }
        return (users, required)
    }
}

extension ClusterObject {
    /// Namespaces and CRDs are always needed, PVs are decided with their PVCs, and an owned object follows its owner.
    fileprivate var isOnlyForItsUsers: Bool {
        let always = ["namespaces", "customresourcedefinitions.apiextensions.k8s.io", "persistentvolumes"]
        return !always.contains(resource.fullName) && (owners.isEmpty || !resource.isNamespaced)
    }
}

extension [ClusterObject] {
    fileprivate func volume(of claim: ClusterObject) -> ClusterObject? {
        guard claim.isOf("persistentvolumeclaims"), let name = claim.value["spec", "volumeName"]?.stringValue else {
            return nil
        }
        return first { $0.isOf("persistentvolumes") && $0.name == name }
    }
}
