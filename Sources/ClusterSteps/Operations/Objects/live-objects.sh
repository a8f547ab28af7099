# Read-only: the fact `kubernetes.objects`, parsed by LiveObjects. Its values are paths of the API; each gives one line.
. Access/Kubernetes/kubectl.sh
set_up_kubectl "$1" "$2" "$3" "$4"
shift 4
for path; do
    if said=$(run_kubectl get --raw "$path" 2>/dev/null); then
        printf 'found %s\n' "$(printf '%s' "$said" | tr -d '\n')"
        continue
    fi
    why=$(run_kubectl get --raw "$path" 2>&1 >/dev/null | tail -n 1)
    case $why in
    *'(NotFound)'*) echo absent ;;
    *) echo "failed $why" ;;
    esac
done
echo end
