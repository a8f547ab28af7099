# Read-only: the fact `kubernetes.local-volumes`, parsed by LocalVolumes.
. Kubernetes/kubernetes-list.sh

terms=spec.nodeAffinity.required.nodeSelectorTerms
list /api/v1/persistentvolumes "metadata status spec.claimRef $terms.matchExpressions $terms.matchFields" '
    function ended(at) {
        if (at ~ /[.]match(Expressions|Fields)$/ && seen[at ".operator"] == "In" && split(seen[at ".values"], values) == 1)
            term = term " " values[1]
        if (at ~ /[.]nodeSelectorTerms$/) { terms = terms "\t" term; term = "" }
        if (at != "") return
        if (terms != "" && seen["status.phase"] == "Bound")
            print "volume", seen["metadata.name"], seen["spec.claimRef.namespace"] "/" seen["spec.claimRef.name"] terms
        terms = ""
    }' || exit
echo end
