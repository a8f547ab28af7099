import ClusterModel

/// How many ready pods the workloads of a namespace have, in a backup or in the live cluster.
///
/// Pods count for their root: a Deployment, a bare pod, or the custom resource whose operator has made their StatefulSet.
struct ReadyPods {
    let graph: ObjectGraph

    /// By the path of their root, the workloads that count: a Deployment does, and not its ReplicaSets and pods again.
    private let workloads: [String: [ClusterObject]]

    init(_ objects: [ClusterObject]) {
        let graph = ObjectGraph(objects)
        let counted = objects.filter { object in
            object.keepsRunningPods && object.controller.flatMap(graph.owner)?.resource.keepsPodsRunning != true
        }
        self.graph = graph
        workloads = Dictionary(grouping: counted) { graph.root(of: $0).path }
    }

    /// The roots that have ready pods.
    var roots: [ClusterObject] { graph.all.filter { count(of: $0) > 0 } }

    func count(of root: ClusterObject) -> Int { (workloads[root.path] ?? []).map(\.readyPods).reduce(0, +) }

    /// Like `count(of:)`, but without pods of an earlier template, which say nothing about an overwritten workload.
    func updatedCount(of root: ClusterObject) -> Int {
        (workloads[root.path] ?? []).map { $0.isObserved ? max(0, $0.readyPods - $0.outdatedPods) : 0 }.reduce(0, +)
    }

    /// The ready pods of all roots with the same controller, which may give its workloads new names.
    func countBeside(_ root: ClusterObject) -> Int {
        let siblings = roots.filter { other in
            ["kind", "name"].allSatisfy { other.controller?[$0] == root.controller?[$0] }
        }
        return siblings.map(count).reduce(0, +)
    }

    /// The root and all that it controls.
    func family(of root: ClusterObject) -> [ClusterObject] { graph.all.filter { graph.root(of: $0).path == root.path } }
}

extension ServedResource {
    var keepsPodsRunning: Bool {
        [
            "deployments.apps", "replicasets.apps", "statefulsets.apps", "daemonsets.apps", "replicationcontrollers",
            "pods",
        ]
        .contains(fullName)
    }
}

extension ClusterObject {
    private func status(_ field: String) -> Int { value["status", field]?.number ?? 0 }

    /// False for a pod that is meant to finish; the pods of KubeVirt's VMs only look like such pods.
    var keepsRunningPods: Bool {
        guard resource.keepsPodsRunning, !value.isBeingDeleted else { return false }
        let mayEnd = isOf("pods") && ["Never", "OnFailure"].contains(value["spec", "restartPolicy"]?.stringValue)
        return !mayEnd || controller?["kind"]?.stringValue == "VirtualMachineInstance"
    }

    var readyPods: Int {
        if isOf("pods") { return value.hasCondition("Ready") ? 1 : 0 }
        return status(isOf("daemonsets.apps") ? "numberReady" : "readyReplicas")
    }

    fileprivate var isObserved: Bool {
        isOf("pods") || status("observedGeneration") >= value["metadata", "generation"]?.number ?? 0
    }

    /// Pods that a rolling update is going to replace.
    fileprivate var outdatedPods: Int {
        let strategy = value["spec", "updateStrategy"]
        let isHeld = value["spec", "paused"] == .bool(true) || strategy?["type"]?.stringValue == "OnDelete"
        if isHeld || strategy?["rollingUpdate", "partition"]?.number ?? 0 > 0 { return 0 }
        if isOf("daemonsets.apps") { return status("currentNumberScheduled") - status("updatedNumberScheduled") }
        return isOf("deployments.apps") || isOf("statefulsets.apps")
            ? status("replicas") - status("updatedReplicas") : 0
    }

    /// How many pods it wants now, which an autoscaler or fewer nodes can have lowered; nil where that is not known.
    var wantedPods: Int? {
        if isOf("daemonsets.apps") { return isObserved ? max(1, status("desiredNumberScheduled")) : nil }
        return resource.keepsPodsRunning ? value["spec", "replicas"]?.number : nil
    }

    /// The problems that the object's own status reports.
    var complaints: [String] {
        let containers = ["initContainerStatuses", "containerStatuses"].flatMap { value["status", $0]?.items ?? [] }
        let waiting = containers.compactMap { $0["state", "waiting"] }
            .filter { !["ContainerCreating", "PodInitializing"].contains($0["reason"]?.stringValue) }
        let failed = value.conditions.filter { condition in
            switch (condition["type"]?.stringValue, condition["status"]?.stringValue) {
            case ("ReplicaFailure", "True"), ("PodScheduled", "False"): true
            case ("Ready", "False"): resource.isCustom
            default: false
            }
        }
        return (waiting + failed).map(\.reasonAndMessage)
    }
}

extension JSONValue {
    /// Of an event, a condition or a container's state.
    var reasonAndMessage: String { ["reason", "message"].compactMap { self[$0]?.stringValue }.joined(separator: ": ") }
}
