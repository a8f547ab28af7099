# Read-only: the fact `node.layout`, parsed by NodeLayout. $1 kubeadm's folder, $2 the folder of certificates.
. Basics/time-limit.sh
kubernetes=$1
pki=$2
. Access/Kubernetes/kubelet-files.sh
. Access/Kubernetes/kube-vip-pod.sh
. Access/Kubernetes/manifest-flags.sh
. Access/Packages/package-queries.sh
. Access/Packages/plain-binaries.sh

existing() { for path; do [ ! -e "$path" ] || echo "$path"; done; }
# A run that has stopped a static pod keeps its manifest in another folder.
manifest_of() { existing "$kubernetes/manifests/$1.yaml" "/var/lib/rollbook-host/parked/$1.yaml" | head -n 1; }
server_of() { sed -n 's/^ *server: *//p' "$kubernetes/$1" 2>/dev/null | tr -d "\"'\r" | head -n 1; }
has_unit() { [ "$(limited 10 systemctl show --value -p LoadState "$1.service" 2>/dev/null)" = loaded ]; }

api_server=$(manifest_of kube-apiserver)
echo '[static-pods]'
[ -z "$api_server" ] || echo kube-apiserver
[ -z "$(manifest_of etcd)" ] || echo etcd
echo '[units]'
for unit in etcd kube-apiserver; do ! has_unit "$unit" || echo "$unit"; done
echo '[etcd-container]'
etcd=$(limited 10 systemctl show --value -p ExecStart etcd.service 2>/dev/null | sed -n 's/^{ path=\([^ ]*\) .*/\1/p' | tail -n 1)
[ -z "$etcd" ] || { [ "${etcd##*/}" = etcd ] && [ "$(head -c 2 -- "$etcd")" != '#!' ]; } || echo "$etcd"
echo '[api-server]'
[ -z "$api_server" ] || manifest_flags "$api_server" | grep -E '^--(etcd-servers|etcd-servers-overrides|encryption-provider-config)='
echo '[ca]'
existing "$pki/ca.crt" "$pki/ca.key"

echo '[kubelet]'
kubelet_program
echo '[plain-kubelet]'
echo "$plain_kubelet"
echo '[kubelet-sources]'
kubelet_sources
echo '[kubelet-configuration]'
kubelet_files
echo '[kubelet-server]'
server_of kubelet.conf
echo '[packages]'
for package in kubelet containerd containerd.io; do ! is_known "$package" || echo "$package"; done

endpoint=$(server_of admin.conf)
echo '[endpoint]'
echo "$endpoint"
echo '[endpoint-addresses]'
name=${endpoint#https://}
[ -z "$name" ] || timeout 3 getent ahosts "${name%%[:/]*}" | cut -d' ' -f1 | sort -u
echo '[kube-vip]'
[ -z "$kube_vip" ] || echo "$(kube_vip_setting address "$(kube_vip_setting vip_address -)") $(kube_vip_setting port 6443)"

# The container runtime uses the first of these files.
echo '[network]'
for file in "/etc/cni/net.d"/*; do
    case $file in *.conf | *.conflist | *.json) ;; *) continue ;; esac
    grep -o '"type" *: *"[^"]*"' "$file" | head -n 1 | cut -d'"' -f4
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
