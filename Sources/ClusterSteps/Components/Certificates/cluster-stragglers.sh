# Read-only: objects that do not trust the new CA; $1 is the folder of certificates.
. Access/Kubernetes/kubernetes-list.sh
set_up_api "$1" "$2" "$3" "$4"
shift 4
# A certificate is recognised by a line of its signature.
mark() { openssl x509 -in "$1" | tail -n 3 | head -n 1; }
NEW=$(mark "$1/rotation/new/ca.crt")
old=$(mark "$1/rotation/old/ca.crt")
SINCE=$(cat "$1/rotation/published") || exit
export NEW SINCE

template='{{range .items}}{{.metadata.namespace}} {{index .data "ca.crt" | printf "%q"}}{{"\n"}}{{end}}'
maps=$(run_kubectl get configmaps -A --field-selector metadata.name=kube-root-ca.crt -o go-template="$template") || exit
printf '%s\n' "$maps" | awk 'NF && !index($0, ENVIRON["NEW"]) { print "behind\tkube-root-ca.crt of namespaces\t" $1 }'

kinds=validatingwebhookconfigurations,mutatingwebhookconfigurations,apiservices,customresourcedefinitions
places='{.webhooks[*].clientConfig.caBundle}{.spec.caBundle}{.spec.conversion.webhook.clientConfig.caBundle}'
bundles=$(run_kubectl get "$kinds" -o jsonpath="{range .items[*]}{.kind} {.metadata.name} $places"'{"\n"}{end}') || exit
printf '%s\n' "$bundles" | while read -r kind name all; do
    for bundle in $all; do
        case $(printf %s "$bundle" | base64 -d) in
        *"$NEW"*) ;;
        *"$old"*) printf 'behind\t%s\t%s\n' "$kind" "$name" ;;
        esac
    done
done

# Most programs read ca.crt once, so a pod counts until it was restarted.
list_objects /api/v1/pods 'metadata spec.volumes status.containerStatuses.state.running' '
    function ended(at) {
        if (at == "spec.volumes" && seen[at ".name"] ~ /^kube-api-access/) hasToken = 1
        if (at ~ /[.]running$/ && seen[at ".startedAt"] < ENVIRON["SINCE"]) isOld = 1
        if (at != "") return
        name = seen["metadata.generateName"] == "" ? seen["metadata.name"] : seen["metadata.generateName"] "*"
        if (hasToken && isOld) print "behind", "pods started before the rotation", seen["metadata.namespace"] "/" name
        hasToken = isOld = 0
    }' || exit
echo end
