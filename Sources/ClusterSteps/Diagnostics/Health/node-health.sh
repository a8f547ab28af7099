# Read-only: the fact `node.health`, parsed by NodeHealth. $1 kubeadm's folder.
# shellcheck disable=SC2086 # lists are split into words on purpose
. Basics/file-reading.sh
. Basics/time-limit.sh
. Basics/unit-states.sh
. Access/Kubernetes/control-plane-processes.sh
. Access/Kubernetes/manifest-flags.sh
. Access/Kubernetes/kubelet-dns.sh
. Access/Kubernetes/kubelet-search.sh
. Access/Kubernetes/yaml-values.sh
kubernetes=$1

echo '[units]'
units='kubelet containerd crio'
capture 10 systemctl show -p "$state_properties" $kubelet_properties $units
shown_units=$captured
for unit in $units; do
    if next_unit "$unit"; then echo "$unit_state"; fi
    [ "$unit" != kubelet ] || find_kubelet_files "$shown_unit"
done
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
image_of "$kubernetes/manifests/kube-apiserver.yaml"
server=$(server_of "$kubernetes/kubelet.conf")
case $server in https://*) server=${server#https://} ;; *) server= ;; esac
server=${server%%/*}
echo '[server]'
echo "$server"
echo '[resolved]'
case $server in '['*) ;; *[a-zA-Z]*) timeout 2 getent ahosts "${server%:*}" | awk '!seen[$1]++ { print $1 }' ;; esac
echo '[dns]'
with_lines "$files_of_kubelet" kubelet_dns
echo '[end]'
