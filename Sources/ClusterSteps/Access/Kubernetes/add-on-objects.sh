# Read-only: the fact `kubeadm.add-on-objects`, parsed by AddOnObjects. It writes into a folder that is removed again.
#
# $1 kubeadm's configuration without patches; $2 the same with patches, or nothing. kubeadm asks no API server here.
. Access/Kubernetes/kubectl.sh
. Access/Kubernetes/kubeadm.sh
set_up_kubectl "$1" "$2" "$3" "$4"
shift 4
[ -n "$1" ] || { echo end; exit; }
work=$(mktemp -d) || exit 1
trap 'rm -rf "$work"' EXIT
export GOMAXPROCS=1 GOGC=400 KUBEADM_INIT_DRYRUN_DIR="$work"

# ADD-ON FLAG
ask_kubeadm() { run_kubeadm 9 init phase addon "$1" "$2" --config "$work/given.yaml" >"$work/printed" 2>"$work/error"; }

# ADD-ON: prints its objects as YAML.
objects_of() {
    if ask_kubeadm "$1" --print-manifest; then
        # After a patch, kubeadm prints a log first, and no line break after the separator.
        awk '/^---/ { started = 1; print "---"; sub(/^---/, "") } started' "$work/printed"
    elif grep -q 'can not mix' "$work/error" && ask_kubeadm "$1" --dry-run; then
        # kubeadm 1.31 and older refuse that flag beside --config. Their dry run indents each object by a tab.
        awk '/^\[dryrun\] Attached object/ { print "---" } sub(/^\t/, "")' "$work/printed"
    else
        cat "$work/error" >&2
        return 1
    fi
}

# ROW ADD-ON CONFIGURATION: prints a row of JSON for each object.
rows() {
    printf '%s\n' "$3" >"$work/given.yaml"
    objects_of "$2" >"$work/$1-$2.yaml" || exit 1
    run_kubectl patch --local --type=merge -p '{}' -f "$work/$1-$2.yaml" -o "jsonpath=$1{\"\\t\"}$2{\"\\t\"}{@}{\"\\n\"}" || exit
}

rows plain kube-proxy "$1"
rows plain coredns "$1"
# Only kubeadm knows which of them its patches can target.
if [ -n "$2" ]; then
    rows patched kube-proxy "$2"
    rows patched coredns "$2"
fi
run_kubectl get -f "$work/plain-kube-proxy.yaml" -f "$work/plain-coredns.yaml" --ignore-not-found \
    -o 'jsonpath={range .items[*]}live{"\t"}{@}{"\n"}{end}' || exit
echo end
