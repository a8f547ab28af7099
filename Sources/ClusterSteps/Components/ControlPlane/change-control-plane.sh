# Applies a staged change of the control plane, and rolls it back if a component does not serve afterwards.
#
# $1 seconds for a component to serve once the old one has stopped, then `COMPONENT=URL` of the liveness probes.
# Sets: is_serving url
. Access/Kubernetes/http-probe.sh
. Components/ControlPlane/control-plane-rollback.sh
set_up_kubectl "$1" "$2" "$3" "$4"
open_change "$5"
find_changed_components
shift 5
allowed=$1
shift
probes=$(printf '%s\n' "$@")
earlier_pods=$(ls -d /var/log/pods/kube-system_* 2>/dev/null || echo none)

# COMPONENT: the kubelet kills a component that keeps failing this.
passes_probe() {
    url=$(printf '%s\n' "$probes" | sed -n "s/^$1=//p")
    [ -n "$url" ] && command -v curl >/dev/null || return 0
    answers_probe "$url"
}
serves() {
    local running
    running=$(processes "$1")
    [ -n "$running" ] || return 1
    case $1 in
    etcd | kube-apiserver) run_kubectl get --raw /readyz && run_kubectl get --raw /api/v1/namespaces/kube-system ;;
    *) sleep 5 && [ "$(processes "$1")" = "$running" ] ;;
    esac >/dev/null 2>&1 || return 1
    passes_probe "$1"
}
# The kubelet numbers a container's logs from 0. One restart is allowed: the container may have met its predecessor's
# port, or an etcd that was starting.
has_crashed() {
    local running
    logs "$1" | grep -q '/[2-9][.]log$' && return 0
    running=$(processes "$1") || return 1
    [ -z "$running" ] && logs "$1" | grep -q '/1[.]log$'
}
serves_or_has_crashed() {
    serves "$1" && is_serving=yes && return 0
    has_crashed "$1"
}
has_etcd_started() { has_new_etcd "$old_processes" || has_crashed etcd; }
comes_up() {
    local is_serving seconds
    is_serving=no
    within 120 is_stopped "$1" "$old_processes" || return 1
    if [ "$1" = etcd ]; then
        within 60 has_etcd_started
        is_changed kube-apiserver || restart_api_server_of "$(etcd_client_url)"
    fi
    # etcd is tested through the API server, which starts after it.
    if [ "$1" = etcd ]; then seconds=$((allowed + 60)); else seconds=$allowed; fi
    within "$seconds" serves_or_has_crashed "$1"
    [ "$is_serving" = yes ]
}
# COMPONENT
complaint() {
    if [ -n "$(processes "$1")" ] && ! has_crashed "$1" && ! passes_probe "$1"; then
        printf "the kubelet's probe of %s fails; " "$url"
    fi
    last_words "$1"
}

# COMPONENT…: only the first gets the second label of `replace_pod`, so that it runs before those that need it.
start_first_early() (
    [ "$#" != 0 ] && ends_early "$1" || exit 0
    relabel "$staged/new$kubernetes/manifests/$1.yaml"
    put_staged "$kubernetes/manifests/$1.yaml"
)

for name in $changed; do
    relabel "$staged/new$kubernetes/manifests/$name.yaml"
done
drain_for_change
old_processes=
for name in $changed; do
    old_processes="$old_processes $(processes "$name")" || exit
done
put_new || roll_back 'its new files cannot be written'
# shellcheck disable=SC2086 # a list of components
start_first_early $changed || roll_back 'its new files cannot be written'
ensure_repair_starts "$old_processes"
for name in $changed; do
    echo "restarting $name"
    comes_up "$name" || roll_back "$name does not serve: $(complaint "$name")"
done
