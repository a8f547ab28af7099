# Read-only: the fact `node.layout`, parsed by NodeLayout. $1 kubeadm's folder, $2 the folder of certificates.
# Sets: manifest
. Basics/file-reading.sh
. Basics/time-limit.sh
. Access/Kubernetes/yaml-values.sh
. Access/Kubernetes/kubelet-files.sh
. Access/Kubernetes/kube-vip-pod.sh
. Access/Kubernetes/manifest-flags.sh
. Access/Packages/package-queries.sh
. Access/Packages/plain-binaries.sh
kubernetes=$1
pki=$2
read_kubelet
find_kube_vip
find_package_manager
find_plain_kubelet

existing() {
    local path
    for path; do [ ! -e "$path" ] || echo "$path"; done
}
# NAME: sets `manifest`. A run that has stopped a static pod keeps its manifest in another folder.
find_manifest() {
    for manifest in "$kubernetes/manifests/$1.yaml" "/var/lib/rollbook-host/parked/$1.yaml"; do
        [ ! -e "$manifest" ] || return 0
    done
    return 1
}
# FLAG…
print_storage_flags() {
    local flag
    for flag; do
        case $flag in --etcd-servers=* | --etcd-servers-overrides=* | --encryption-provider-config=*) printf '%s\n' "$flag" ;; esac
    done
}
has_unit() { capture 10 systemctl show --value -p LoadState "$1.service" && [ "$captured" = loaded ]; }

echo '[static-pods]'
for pod in kube-apiserver etcd; do ! find_manifest "$pod" || echo "$pod"; done
echo '[units]'
etcd=
if has_unit etcd; then
    echo etcd
    capture 10 systemctl show --value -p ExecStart etcd.service
    pick "$captured" '{ path='
    etcd=${picked%% *}
fi
! has_unit kube-apiserver || echo kube-apiserver
echo '[etcd-container]'
[ -z "$etcd" ] || { [ "${etcd##*/}" = etcd ] && [ "$(head -c 2 -- "$etcd")" != '#!' ]; } || echo "$etcd"
echo '[api-server]'
find_manifest kube-apiserver && read_flags "$manifest" && with_lines "$flags_of_pod" print_storage_flags
echo '[ca]'
existing "$pki/ca.crt" "$pki/ca.key"

echo '[kubelet]'
find_kubelet_program
echo "$kubelet_program"
echo '[plain-kubelet]'
echo "$plain_kubelet"
echo '[kubelet-sources]'
kubelet_sources
echo '[kubelet-configuration]'
kubelet_files
echo '[kubelet-server]'
server_of "$kubernetes/kubelet.conf"
echo '[packages]'
for package in kubelet containerd containerd.io; do ! is_known "$package" || echo "$package"; done

endpoint=$(server_of "$kubernetes/admin.conf")
echo '[endpoint]'
echo "$endpoint"
echo '[endpoint-addresses]'
name=${endpoint#https://}
name=${name%%[:/]*}
case $name in
*[!0-9.]*) timeout 3 getent ahosts "$name" | cut -d' ' -f1 | sort -u ;;
*) echo "$name" ;;
esac
echo '[kube-vip]'
[ -z "$kube_vip" ] || echo "$(kube_vip_address) $(kube_vip_setting port 6443)"

# The container runtime uses the first of these files.
echo '[network]'
for file in "/etc/cni/net.d"/*; do
    case $file in *.conf | *.conflist | *.json) ;; *) continue ;; esac
    types=$(grep -o '"type" *: *"[^"]*"' "$file") || break
    type=${types#*:*\"}
    echo "${type%%\"*}"
    break
done
echo '[kube-proxy]'
! grep -qsx kube-proxy /proc/[0-9]*/comm || echo running

echo '[kubekey]'
grep -ls '^# kubekey .* BEGIN' "/etc/hosts"
existing "/etc/kubekey" "/usr/local/bin/kube-scripts"
echo '[distribution]'
existing "/var/lib/rancher/k3s" "/var/lib/rancher/rke2" "/var/lib/k0s" "/var/snap/microk8s"
echo '[end]'
