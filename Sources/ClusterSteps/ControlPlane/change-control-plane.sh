# Puts a staged change of the control plane in place, and the old files back if a component does not serve with it.
#
# $1 the staged change, $2 seconds for a component to serve once the old one has stopped.
# shellcheck disable=SC2010 # these file names have no special characters
. Kubernetes/kubectl.sh
. Kubernetes/static-pod.sh
. General/staged-files.sh
allowed=$1
start=$(date +%s)
earlier_pods=$(ls -d /var/log/pods/kube-system_* 2>/dev/null || echo none)

# COMPONENT: prints the logs of its pods since the change, the newest first.
logs() { ls -t /var/log/pods/kube-system_"$1"-*/"$1"/*.log 2>/dev/null | grep -vF -- "$earlier_pods"; }
is_stopped() { ! have_one_in_common "$(processes "$1")" "$old_processes"; }
serves() {
    running=$(processes "$1")
    [ -n "$running" ] || return 1
    case $1 in
    etcd | kube-apiserver) K get --raw /readyz && K get --raw /api/v1/namespaces/kube-system ;;
    *) sleep 5 && [ "$(processes "$1")" = "$running" ] ;;
    esac >/dev/null 2>&1
}
# The kubelet numbers a container's logs from 0. One restart is forgiven: the container may have met its predecessor's
# port, or an etcd that was starting.
has_crashed() {
    logs "$1" | grep -q '/[2-9][.]log$' && return 0
    [ -z "$(processes "$1")" ] && logs "$1" | grep -q '/1[.]log$'
}
serves_or_has_crashed() {
    serves "$1" && is_serving=yes && return 0
    has_crashed "$1"
}
comes_up() {
    is_serving=no
    within 120 is_stopped "$1" || return 1
    within "$allowed" serves_or_has_crashed "$1"
    [ "$is_serving" = yes ]
}
# COMPONENT: prints the last error in its log, or else the last line.
last_words() {
    log=$(logs "$1" | head -n 2 | xargs -r tail -qn 400 | cut -d' ' -f4-)
    [ -n "$log" ] || log=$(journalctl -q -o cat --since "@$start" -u kubelet -u "$1*" | tail -n 50)
    errors=$(printf '%s\n' "$log" | grep -iE '^error|command failed|^F[0-9]{4}|"fatal"|^flag provided|^invalid value')
    printf '%s\n' "${errors:-$log}" | tail -n 1 | cut -c1-400
}
# REASON
roll_back() {
    put_old || fail "$1; its old files cannot be put back from $staged/old"
    rm -rf "$staged"
    fail "$1; rolled back after $(($(date +%s) - start)) s"
}
# With the labels of before, the kubelet would hold back the pods that it has just stopped. A label counts seconds.
relabel_old() {
    sleep 1
    for each in $changed; do (relabel "$staged/old$kubernetes/manifests/$each.yaml"); done
}

changed=
old_processes=
for name in etcd kube-apiserver kube-controller-manager kube-scheduler; do
    [ -f "$staged/new$kubernetes/manifests/$name.yaml" ] || continue
    changed="$changed $name"
    old_processes="$old_processes $(processes "$name")"
    relabel "$staged/new$kubernetes/manifests/$name.yaml"
done
put_new || roll_back 'its new files cannot be written'
for name in $changed; do
    echo "restarts $name"
    comes_up "$name" && continue
    reason="$name does not serve: $(last_words "$name")"
    relabel_old
    roll_back "$reason"
done
