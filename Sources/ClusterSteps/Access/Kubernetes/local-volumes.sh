# Read-only: the fact `kubernetes.local-volumes`, parsed by LocalVolumes.
. Access/Kubernetes/kubernetes-list.sh
set_up_api "$1" "$2" "$3" "$4"

terms=spec.nodeAffinity.required.nodeSelectorTerms
list_objects /api/v1/persistentvolumes "metadata status spec.claimRef $terms.matchExpressions.values $terms.matchFields.values" '
    function ended(at) {
        if (at ~ /[.]match(Expressions|Fields)$/) term = term seen[at ".key"] " " seen[at ".operator"] seen[at ".values"] ";"
        if (at ~ /[.]nodeSelectorTerms$/) { terms = terms "\t" term; term = "" }
        if (at != "") return
        if (terms != "" && seen["status.phase"] == "Bound")
            print "volume", seen["metadata.name"], seen["spec.claimRef.namespace"] "/" seen["spec.claimRef.name"] terms
        terms = ""
    }' || exit
list_objects /api/v1/nodes 'metadata.labels=' '
    function ended(at) { if (at == "") print "node", seen["metadata.name"], seen["metadata.labels"] }' || exit
echo end
