import ClusterModel
import RunEngine

/// Checks for clients and objects of APIs that an upgrade removes, and for webhooks that would block the upgrade's own writes.
struct APIRules {
    /// The version of the oldest control plane.
    let present: KubernetesVersion

    func check(_ api: KubernetesAPI, _ masters: [Host], _ facts: any FactReader, _ readiness: inout Readiness) async {
        await checkWebhooks(api, facts, &readiness)
        guard present.minor < readiness.destination.minor else { return }
        let requests = masters.map {
            FactRequest(DeprecatedRequests(KubernetesAPI(on: $0, in: facts.cluster)), on: $0.name)
        }
        await facts.readAhead(requests + [FactRequest(AlphaObjects(api), on: api.master.name)])
        await checkAlphaObjects(api, facts, &readiness)
        for master in masters { await checkRequests(to: master, facts, &readiness) }
    }

    /// This is only a warning: the metric names no caller and no time, and a single request from a scanner sets it.
    private func checkRequests(to master: Host, _ facts: any FactReader, _ readiness: inout Readiness) async {
        let question = DeprecatedRequests(KubernetesAPI(on: master, in: facts.cluster))
        let requests = await readiness.look(at: question, on: master.name, for: "deprecated requests", facts) ?? []
        for request in requests where readiness.reaches(request.removedIn, from: present) {
            readiness.remark(
                "a client has requested \(request.resource) of \(request.api), which 1.\(request.removedIn) no longer serves; "
                    + "to find the client, search the audit log for k8s.io/removed-release"
            )
        }
    }

    private func checkAlphaObjects(_ api: KubernetesAPI, _ facts: any FactReader, _ readiness: inout Readiness) async {
        let found = await readiness.look(at: AlphaObjects(api), on: api.master.name, for: "alpha objects", facts)
        for resource in found ?? [] {
            let objects = "\(resource.name) of \(resource.api) (\(resource.objects))"
            guard
                let removal = readiness.releases(after: present).first(where: { $0.removedAPIs.contains(resource.api) })
            else {
                readiness.remark("there are \(objects), and any release may remove an alpha API")
                continue
            }
            let parts = resource.api.split(separator: "/")
            let fullName = ([resource.name] + parts.reversed().map(String.init)).joined(separator: ".")
            readiness.refuse(
                resource.name,
                "there are \(objects), which \(removal) cannot read",
                next: "save them, then delete them: kubectl get \(fullName) -A -o yaml"
            )
        }
    }

    private func checkWebhooks(_ api: KubernetesAPI, _ facts: any FactReader, _ readiness: inout Readiness) async {
        let failures = await readiness.look(at: OwnWrites(api), on: api.master.name, for: "webhooks", facts) ?? []
        for webhook in failures.map(\.webhook).uniqued {
            let own = failures.filter { $0.webhook == webhook }
            let writes = "the upgrade's own writes, such as \(own[0].object)"
            guard own.contains(where: \.isSilent) else {
                readiness.remark("the webhook \(webhook) denies a dry run of \(writes)")
                continue
            }
            readiness.refuse(
                webhook,
                "the webhook \(webhook) does not answer, and \(writes), have to pass it",
                next: "repair the webhook, or delete its configuration: "
                    + "kubectl get validatingwebhookconfigurations,mutatingwebhookconfigurations"
            )
        }
    }
}
