import ClusterModel
import Testing

@testable import ClusterSteps

@Suite("What objects-restore does with each object")
struct ObjectPlanTests {
    private func object(
        _ resource: String,
        _ name: String,
        meta: String = "",
        _ rest: String = ""
    ) throws -> ClusterObject {
        let namespace =
            ["persistentvolumes", "namespaces"].contains(resource) || resource.hasPrefix("customres")
            ? "" : #","namespace":"shop""#
        let parts = [
            #""metadata":{"name":"\#(name)","uid":"old","resourceVersion":"5"\#(namespace)\#(meta.isEmpty ? "" : ",")\#(meta)}"#,
            rest,
        ]
        var object = try CannedContents.object(
            resource,
            "Kind",
            "{\(parts.filter { !$0.isEmpty }.joined(separator: ","))}"
        )
        object.isNeededOnly = namespace.isEmpty
        return object
    }

    private func plan(
        _ all: [ClusterObject],
        live: [ClusterObject] = [],
        unserved: [String] = [],
        overwrites: Bool = false
    ) throws -> ObjectPlan {
        let objects = Dictionary(uniqueKeysWithValues: live.map { ($0.path, $0.value) })
        return try ObjectPlan(
            all,
            live: LiveObjects.Value(objects: objects, unserved: unserved),
            overwrites: overwrites
        )
    }

    private func created(
        _ object: ClusterObject,
        among others: [ClusterObject] = [],
        live: [ClusterObject] = []
    ) throws -> JSONValue? {
        let entry = try plan([object] + others, live: live).entries.first { $0.object == object }
        guard case .create(let value) = entry?.action else { return nil }
        return value
    }

    private static func owner(_ kind: String) -> String {
        #""ownerReferences":[{"kind":"\#(kind)","name":"x","uid":"old","controller":true}]"#
    }

    @Test("what others need comes first; custom resources follow the workloads")
    func order() throws {
        let resources = [
            "customresourcedefinitions.apiextensions.k8s.io", "namespaces", "serviceaccounts", "secrets",
            "persistentvolumeclaims",
            "networkpolicies.networking.k8s.io", "services", "deployments.apps", "widgets.example.com",
            "resourcequotas",
        ]
        #expect(
            try plan(resources.reversed().map { try object($0, "a") }).entries.map(\.object.resource.fullName)
                == resources
        )
    }

    @Test(
        "what a controller makes, or what would run again, is left out unless it is named; a StatefulSet's claim is not"
    )
    func leftOut() throws {
        let all = [
            try object("pods", "owned", meta: Self.owner("ReplicaSet")), try object("configmaps", "kube-root-ca.crt"),
            try object("persistentvolumeclaims", "ephemeral", meta: Self.owner("Pod")), try object("endpoints", "web"),
            try object("jobs.batch", "done", #""status":{"conditions":[{"type":"Complete","status":"True"}]}"#),
            try object(
                "volumesnapshots.snapshot.storage.k8s.io",
                "a",
                #""spec":{"source":{"persistentVolumeClaimName":"data"}}"#
            ),
            try object("secrets", "going", meta: #""deletionTimestamp":"2026-01-01T00:00:00Z""#),
        ]
        let service = try object("services", "web", #""spec":{"selector":{"app":"web"}}"#)
        for var item in all {
            #expect(try created(item, among: [service]) == nil, "\(item.label)")
            item.isNamed = true
            #expect(try created(item, among: [service]) != nil, "\(item.label)")
        }
        #expect(try created(try object("persistentvolumeclaims", "data", meta: Self.owner("StatefulSet"))) != nil)
        #expect(try created(try object("endpoints", "outside"), among: [service]) != nil)
    }

    @Test("a new object has no UID, version, owner or status, and keeps its text and its fractions")
    func cleaned() throws {
        let widget = try object(
            "widgets.example.com",
            "a",
            meta: #""ownerReferences":[{"uid":"old"}]"#,
            #""spec":{"ratio":0.25,"word":"yes 한글","big":9007199254740993},"status":{"ok":true}"#
        )
        let expected =
            #"{"apiVersion":"example.com/v1","kind":"Kind","metadata":{"name":"a","namespace":"shop"},"spec":{"big":9007199254740993,"ratio":0.25,"word":"yes 한글"}}"#
        #expect(try created(widget)?.json == expected)
        let labels = #""labels":{"controller-uid":"old","app":"a"}"#
        let job = try created(
            try object(
                "jobs.batch",
                "a",
                meta: labels,
                #""spec":{"selector":{"matchLabels":{"controller-uid":"old"}},"template":{"metadata":{\#(labels)}}}"#
            )
        )
        #expect(
            job?.json.contains("old") == false && job?["spec", "template", "metadata", "labels", "app"] == .string("a")
        )
    }

    @Test("an object that differs stays without overwrite; with it, no value of a Secret or a variable is shown")
    func overwritten() throws {
        func secret(_ value: String) throws -> ClusterObject {
            try object(
                "secrets",
                "db",
                meta: #""annotations":{"kubectl.kubernetes.io/last-applied-configuration":"\#(value)"}"#,
                #""data":{"url":"\#(value)"}"#
            )
        }
        #expect(
            try plan([secret("canary")], live: [secret("canary")], overwrites: true).entries.map(\.action) == [.same]
        )
        let kept = try plan([secret("canary1")], live: [secret("canary2")]).entries
        #expect(kept.map(\.line) == ["secrets/db: stays, and differs in data.url; --overwrite would replace it"])
        func pod(_ value: String, _ count: Int) throws -> ClusterObject {
            try object(
                "deployments.apps",
                "web",
                #""spec":{"replicas":\#(count),"containers":[{"env":[{"name":"A","value":"\#(value)"}]}]}"#
            )
        }
        let entries = try plan(
            [secret("canary1"), pod("canary1", 2)],
            live: [secret("canary2"), pod("canary2", 0)],
            overwrites: true
        ).entries
        var shown: [String] = []
        for case .overwrite(let value, let diff) in entries.map(\.action) {
            #expect(value.json.contains("canary1") && value["metadata", "resourceVersion"] == .string("5"))
            shown += diff
        }
        #expect(shown.count == 6 && shown.contains("+ spec.replicas: 2") && !shown.asText.contains("canary"))
    }

    @Test("an empty rule is a difference, and a StatefulSet is not scaled where that deletes claims")
    func hiddenHarm() throws {
        let open = try object("networkpolicies.networking.k8s.io", "a", #""spec":{"podSelector":{},"ingress":[{}]}"#)
        let closed = try object("networkpolicies.networking.k8s.io", "a", #""spec":{"podSelector":{}}"#)
        #expect(try plan([closed], live: [open]).entries.first?.line.contains("differs in spec.ingress[0]") == true)
        func set(_ replicas: Int, _ policy: String) throws -> ClusterObject {
            try object(
                "statefulsets.apps",
                "db",
                #""spec":{"replicas":\#(replicas),"persistentVolumeClaimRetentionPolicy":{"whenScaled":"\#(policy)"}}"#
            )
        }
        #expect(
            try plan([set(3, "Delete")], live: [set(5, "Retain")], overwrites: true).entries.map(\.isChange) == [false]
        )
        #expect(
            try plan([set(3, "Retain")], live: [set(5, "Retain")], overwrites: true).entries.map(\.isChange) == [true]
        )
    }

    @Test("an operator's Secret comes back, and gets its owner from a later run if need be")
    func owners() throws {
        let (secret, owner) = (
            try object("secrets", "a", meta: Self.owner("Kind")), try object("widgets.example.com", "x")
        )
        #expect(try created(secret) != nil)
        let restored = try object("secrets", "a", meta: #""annotations":{"rollbook.io/restored":"id"}"#)
        #expect(try plan([secret, owner], live: [restored, owner]).entries.map(\.action) == [.repairOwners, .same])
        #expect(
            try plan([secret, owner], live: [object("secrets", "a"), owner]).entries.map(\.action) == [.same, .same]
        )
    }

    private func volume(_ policy: String, claim: String? = "data", uid: Bool = true) throws -> ClusterObject {
        let holder =
            claim.map { #","claimRef":{"namespace":"shop","name":"\#($0)"\#(uid ? #","uid":"old""# : "")}"# } ?? ""
        return try object(
            "persistentvolumes",
            "pv",
            #""spec":{"persistentVolumeReclaimPolicy":"\#(policy)"\#(holder)}"#
        )
    }

    private var claim: ClusterObject {
        get throws {
            try object(
                "persistentvolumeclaims",
                "data",
                meta: #""annotations":{"pv.kubernetes.io/bind-completed":"yes"}"#,
                #""spec":{"volumeName":"pv"}"#
            )
        }
    }

    @Test("a claim gets its old volume wherever that still has the data, and says so where it does not")
    func volumes() throws {
        func outcome(_ saved: ClusterObject, live: [ClusterObject]) throws -> [String] {
            try plan([claim, saved], live: live).entries.map(\.line)
        }
        let binds = "persistentvolumeclaims/data: create; binds to its volume pv"
        #expect(
            try outcome(volume("Retain"), live: [volume("Retain")]) == [
                "persistentvolumes/pv: reserve for its restored PVC", binds,
            ]
        )
        #expect(
            try outcome(volume("Retain"), live: [volume("Retain", uid: false)]) == [
                "persistentvolumes/pv: is there", binds,
            ]
        )
        #expect(try outcome(volume("Retain"), live: []) == ["persistentvolumes/pv: create", binds])
        #expect(try outcome(volume("Delete"), live: []).last?.hasSuffix("a new, EMPTY one") == true)
        #expect(try created(claim, among: [volume("Delete")])?["spec", "volumeName"] == nil)
        #expect(try created(claim, among: [volume("Retain")])?.json.contains("bind-completed") == false)
        // The volume of a claim that exists is not touched.
        #expect(
            try plan([claim, volume("Retain")], live: [claim, volume("Retain")], overwrites: true).entries.map(\.action)
                == [.same, .same]
        )
    }

    @Test("a claim that has outlived its volume gets it back by its UID, unless the storage was to be deleted")
    func lostClaim() throws {
        var survivor = try claim
        survivor.value["metadata", "uid"] = .string("live")
        func holder(_ volume: ClusterObject, live: [ClusterObject]) throws -> JSONValue? {
            let entry = try plan([volume], live: live).entries[0]
            guard case .create(let value) = entry.action else { return .string(entry.line) }
            return value["spec", "claimRef", "uid"]
        }
        #expect(try holder(volume("Retain"), live: [survivor]) == .string("live"))
        #expect(try holder(volume("Delete"), live: [survivor])?.stringValue?.contains("name it in --objects") == true)
        var named = try volume("Delete")
        (named.isNamed, named.isNeededOnly) = (true, false)
        #expect(try holder(named, live: [survivor]) == .string("live"))
        // With the UID of a claim that is gone, it would be released and wiped.
        #expect(try holder(named, live: []) == nil)
    }

    @Test("a claim that is filled from a source is not called empty")
    func source() throws {
        var filled = try claim
        filled.value["spec", "dataSource"] = try JSONValue(json: #"{"kind":"VolumeSnapshot","name":"monday"}"#)
        #expect(try plan([filled]).entries[0].line.contains("one from the VolumeSnapshot monday"))
    }

    @Test("the blank account of a namespace that an earlier attempt has created still gets its pull secrets")
    func account() throws {
        let saved = try object("serviceaccounts", "default", #""imagePullSecrets":[{"name":"registry"}]"#)
        let blank = try object("serviceaccounts", "default")
        let mark = #""annotations":{"rollbook.io/restored":"id"}"#
        #expect(try created(saved, live: [blank, object("namespaces", "shop", meta: mark)]) != nil)
        #expect(try created(saved, live: [blank, object("namespaces", "shop")]) == nil)
        let emptied = try object("serviceaccounts", "default", meta: mark)
        #expect(try created(saved, live: [emptied, object("namespaces", "shop", meta: mark)]) == nil)
    }

    @Test("custom resources wait for Secrets, but workloads do not: one of them may be the Secrets' webhook")
    func waiting() throws {
        let (secret, workload) = (try object("secrets", "a"), try object("deployments.apps", "a"))
        #expect(try object("widgets.example.com", "a").mustFollow(secret) && !workload.mustFollow(secret))
        #expect(try workload.mustFollow(claim) && claim.mustFollow(volume("Retain")) && !claim.mustFollow(claim))
    }

    @Test(
        "it refuses a volume that is another's or about to be wiped, what is being deleted, and what is no longer served"
    )
    func refusals() throws {
        func refusal(_ all: [ClusterObject], live: [ClusterObject] = [], unserved: [String] = []) -> String {
            #expect(throws: OperatorMessage.self) { try plan(all, live: live, unserved: unserved) }?.event ?? ""
        }
        #expect(
            try refusal([claim, volume("Retain")], live: [volume("Retain", claim: "other")]).contains(
                "belongs to the PVC shop/other"
            )
        )
        #expect(try refusal([claim, volume("Delete")], live: [volume("Delete")]).contains("about to be wiped"))
        let going = try object("namespaces", "shop", meta: #""deletionTimestamp":"2026-01-01T00:00:00Z""#)
        #expect(try refusal([object("namespaces", "shop")], live: [going]).contains("is being deleted"))
        let widget = try object("widgets.example.com", "a")
        #expect(refusal([widget], unserved: [widget.collection]).contains("no longer serves"))
        let definition = try object("customresourcedefinitions.apiextensions.k8s.io", "widgets.example.com")
        #expect(try plan([widget, definition], unserved: [widget.collection]).entries.allSatisfy(\.isChange))
    }

    @Test(
        "what cannot be a selection is refused",
        arguments: [("", []), ("a,b", []), ("Shop", []), ("shop", ["web"]), ("shop", ["a/b/c"])] as [(String, [String])]
    )
    func selections(namespace: String, objects: [String]) {
        let error = #expect(throws: OperatorMessage.self) {
            try ObjectSelection(namespace: namespace, objects: objects)
        }
        #expect(error?.code == .usage)
    }
}
