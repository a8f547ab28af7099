# Read-only: the fact `node.health`, parsed by NodeHealth. $1 kubeadm's folder.
# shellcheck disable=SC2154 # the libraries set `eol`, `picked` and `captured`
. Basics/time-limit.sh
. Access/Kubernetes/control-plane-processes.sh
. Access/Kubernetes/manifest-flags.sh
. Access/Kubernetes/kubelet-dns.sh
kubernetes=$1

# LINE…, four for each unit.
print_units() {
    while [ $# -ge 4 ]; do
        unit=$1$eol$2$eol$3$eol$4
        shift 4
        pick "$unit" LoadState=; [ "$picked" != not-found ] || continue
        pick "$unit" Id=; printf '%s ' "$picked"
        pick "$unit" ActiveState=; printf '%s ' "$picked"
        pick "$unit" UnitFileState=; echo "$picked"
    done
}

echo '[units]'
capture 10 systemctl show -p Id,LoadState,ActiveState,UnitFileState kubelet containerd crio
with_lines "$captured" print_units
echo '[running]'
for process in /proc/[0-9]*; do
    if is_component "$process"; then echo "$component"; fi
done
echo '[manifests]'
for component in kube-controller-manager kube-scheduler; do
    manifest=$kubernetes/manifests/$component.yaml
    read_flags "$manifest" || continue
    pick "$flags_of_pod" --leader-elect=
    echo "$component $picked"
done
echo '[image]'
[ ! -e "$kubernetes/manifests/kube-apiserver.yaml" ] || sed -n 's/^ *-* *image://p' "$kubernetes/manifests/kube-apiserver.yaml" 2>/dev/null
server=$(sed -n "s|^ *server: *[\"']*https://\([^\"' /]*\).*|\1|p" "$kubernetes/kubelet.conf" 2>/dev/null)
echo '[server]'
echo "$server"
echo '[resolved]'
case $server in '['*) ;; *[a-zA-Z]*) timeout 2 getent ahosts "${server%:*}" | awk '!seen[$1]++ { print $1 }' ;; esac
echo '[dns]'
(kubelet_dns)
echo '[end]'
