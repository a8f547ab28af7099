# Defines `list_webhooks`, which prints the admission webhooks that fail closed and that a Service answers.
. Access/Kubernetes/kubernetes-list.sh

list_webhooks() {
    local sort
    for sort in validating mutating; do
        list_objects "/apis/admissionregistration.k8s.io/v1/${sort}webhookconfigurations" \
            'metadata webhooks.clientConfig.service webhooks.rules.resources webhooks.rules.operations webhooks.rules.apiGroups
                webhooks.namespaceSelector.matchExpressions webhooks.objectSelector.matchExpressions webhooks.matchConditions' '
            function ended(at) {
                if (at ~ /[.]match(Expressions|Conditions)$/) isPartial = 1
                # An eviction is a CREATE in the core group, whose name is empty. Each item of a list has a blank before it.
                if (at == "webhooks.rules" && (seen[at ".resources"] " ") ~ /^(.* )?(pods\/eviction|pods\/[*]|[*]\/[*]) / &&
                    (seen[at ".operations"] " ") ~ /^ $| ([*]|CREATE) / && (seen[at ".apiGroups"] " ") ~ /^ $| [*]? /)
                    evictions = "evictions"
                if (at != "webhooks") return
                service = at ".clientConfig.service"
                if (seen[at ".namespaceSelector.matchLabels"] seen[at ".objectSelector.matchLabels"] != "") isPartial = 1
                if (seen[at ".failurePolicy"] == "Fail" && seen[service] != "")
                    print "webhook", seen["metadata.name"], seen[at ".name"], seen[service ".namespace"], seen[service ".name"],
                        (isPartial ? "" : evictions)
                evictions = ""; isPartial = 0
            }' || return
    done
}
