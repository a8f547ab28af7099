# Stops Kubernetes on this host and deletes its files. etcd's data is only moved aside.
#
# $1 the folder of certificates, $2 that of kubernetes, $3 etcd's data, $4 the suffix that it gets, $5 `all`, or `attempt`
# to keep the network and this run's claim for another try. $6 is `unit` where its etcd member is etcd.service.
# Sets: chains
. Basics/earlier-attempt.sh
. Components/Etcd/etcd-data-folder.sh
. Operations/Node/node-files.sh
. Access/Kubernetes/runtime-client.sh
. Access/Kubernetes/kube-vip-pod.sh
. Basics/addresses.sh
kubernetes=$2
find_kube_vip
kubelet=$(readlink -m /var/lib/kubelet)

# Prints what is mounted below the kubelet's folder, the deepest first.
mounts() {
    local all
    all=$(findmnt -ln -o TARGET) || return 1
    printf '%s\n' "$all" | grep "^$kubelet/" | sort -r
}
# Volumes are mounted below the kubelet's folder, so nothing there is deleted while anything is mounted.
unmount_volumes() {
    local mounted
    mounts | while IFS= read -r place; do timeout 30 umount "$place"; done
    mounted=$(mounts) || fail 'findmnt cannot list the mounts; nothing was deleted'
    [ -z "$mounted" ] || fail "$(printf '%s\n' "$mounted" | head -n 1) is still mounted; nothing was deleted"
}
# DATA ASIDE: the folder itself stays, because it may be a mount point.
move_etcd_data() {
    (umask 077 && mkdir -p "$2") || exit 1
    find "$1/" -mindepth 1 -maxdepth 1 ! -name lost+found -exec mv -t "$2" {} + || exit 1
    echo "etcd's data is in $2"
}
# PKI: the folder may hold other files too, such as the CA of an identity provider. So only kubeadm's files are deleted.
delete_certificates() {
    local name folder
    rm -rf --one-file-system -- "${1:?}/rotation" || exit 1
    rm -f -- "$1"/sa.key "$1"/sa.pub "$1"/retired/*.pem || exit 1
    for name in apiserver apiserver-kubelet-client apiserver-etcd-client front-proxy-ca front-proxy-client \
        etcd/ca etcd/server etcd/peer etcd/healthcheck-client ca; do
        rm -f -- "$1/$name.crt" "$1/$name.key" || exit 1
    done
    for folder in "$1/etcd" "$1/retired" "$1"; do [ -L "$1" ] || rmdir -- "$folder" 2>/dev/null || :; done
}
# PKI KUBERNETES: ca.crt is deleted last, because a later attempt needs it to see which cluster the node belongs to.
delete_files() {
    if cmp -s "$2/admin.conf" /root/.kube/config; then rm /root/.kube/config; fi
    node_files "$2" | while IFS= read -r file; do rm -f -- "$file" || exit 1; done || exit 1
    rm -rf --one-file-system -- "${kubelet:?}"/* || exit 1
    delete_certificates "$1"
}
# KUBERNETES SUFFIX: the manifest is the operator's, so it is kept. If the host became a worker, it would run a kube-vip that cannot work.
move_kube_vip() {
    [ -n "$kube_vip" ] || return 0
    local vip
    vip=$(resolved "$(kube_vip_address)")
    # With BGP and no election, kube-vip leaves its address behind. It is not deleted here, because the host may be reached through it.
    ip -o addr show to "$vip" 2>/dev/null | awk '{ print "the host still has the VIP: reboot it, or run ip addr del " $4 " dev " $2 }'
    mv -- "$kube_vip" "$1/${kube_vip##*/}.removed-$2" || exit 1
    echo "kube-vip's manifest is in $1/${kube_vip##*/}.removed-$2"
}
# nerdctl and Podman keep their networks beside those of Kubernetes, and share the leases and the chains `CNI-`.
delete_cni_files() {
    local is_shared entry
    chains='KUBE-|CNI-|FLANNEL-|CILIUM_|cali[-:]'
    is_shared=no
    for entry in /etc/cni/net.d/*; do
        if { echo "${entry##*/}" && grep -rhs '' "$entry"; } | grep -Eq 'nerdctl|podman'; then
            is_shared=yes
        else
            rm -rf --one-file-system -- "$entry"
        fi
    done
    rm -rf --one-file-system /run/flannel
    if [ "$is_shared" = yes ]; then
        chains='KUBE-|FLANNEL-|CILIUM_|cali[-:]'
        echo 'the networks of nerdctl or Podman stay, and so does /var/lib/cni'
    else
        rm -rf --one-file-system /var/lib/cni
    fi
}
# Most of these links and tables do not exist on a given host, so no failure counts.
delete_network() {
    local link family rules
    for link in cni0 flannel.1 flannel-wg kube-ipvs0 vxlan.calico cilium_host cilium_vxlan; do
        ip link delete "$link"
    done
    for family in ip ip6; do
        nft delete table "$family" kube-proxy
        rules=$("${family}tables-save") || continue
        printf '%s\n' "$rules" | grep -vE "$chains" | "${family}tables-restore"
    done
    return 0
} >/dev/null 2>&1

# An earlier reset that is still stopping pods would go on to delete the files of the next join.
await_earlier_attempt reset 300

# The manifests are deleted after the member is stopped. Once they are gone, any etcd.service belongs to another application.
is_unit=no
if [ "${6-}" = unit ] && [ -e "$2/manifests/kube-apiserver.yaml" ]; then is_unit=yes; fi
data=
if [ "$is_unit" = yes ] || [ -e "$2/manifests/etcd.yaml" ]; then
    find_etcd_data "$2" "$3" || fail "etcd's data folder cannot be read from $2/manifests/etcd.yaml or etcd.service; nothing was deleted"
    data=$etcd_folder
fi

systemctl disable -q --now kubelet || exit 1
within 120 stop_pods || fail 'its containers do not stop, or the container runtime does not answer'
unmount_volumes
if [ "$is_unit" = yes ]; then systemctl disable -q --now etcd || exit 1; fi
if [ -n "$data" ] && [ -e "$data/member" ]; then move_etcd_data "$data" "$data.removed-$4"; fi
delete_files "$1" "$2"
[ "$5" = all ] || exit 0
move_kube_vip "$2" "$4"
[ ! -e "$2/enc/encryption.yaml" ] || echo "the keys for Secrets stay in $2/enc: delete them before the host is given away"
delete_cni_files
rm -rf --one-file-system /var/lib/rollbook-host/node-claim /var/lib/rollbook-host/certificates
delete_network
