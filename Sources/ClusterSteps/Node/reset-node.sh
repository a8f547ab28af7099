# $3 etcd's data, $4 the suffix that it gets, $5 `all`, or `attempt` to keep the network and this run's claim for another try.
#
# Volumes are mounted below the kubelet's folder, so nothing there is deleted while anything is mounted.
. General/shell-basics.sh
. Etcd/etcd-data-folder.sh
. Node/runtime-client.sh
kubelet=$(readlink -m /var/lib/kubelet)
mounts() { all=$(findmnt -ln -o TARGET) && printf '%s\n' "$all" | grep "^$kubelet/" | sort -r; }
systemctl disable -q --now kubelet || exit 1
within 120 stop_pods || fail 'its containers do not stop, or the container runtime does not answer'
mounts | while IFS= read -r place; do timeout 30 umount "$place"; done
mounted=$(mounts) || fail 'findmnt cannot list the mounts; nothing was deleted'
[ -z "$mounted" ] || fail "$(mounts | head -n 1) is still mounted; nothing was deleted"
data=$(etcd_data "$2" "$3")
if [ -e "$2/manifests/etcd.yaml" ] && [ -e "$data/member" ]; then
  (umask 077; mkdir -p "$data.removed-$4") && find "$data/" -mindepth 1 -maxdepth 1 ! -name lost+found -exec mv -t "$data.removed-$4" {} + || exit 1
  echo "etcd's data is in $data.removed-$4"
fi
! cmp -s "$2/admin.conf" /root/.kube/config || rm /root/.kube/config
rm -rf --one-file-system -- "${kubelet:?}"/* "${1:?}" "$2"/*.conf "$2"/manifests/kube-[acs]*.yaml "$2/manifests/etcd.yaml" || exit 1
[ "$5" = all ] || exit 0
rm -rf --one-file-system /etc/cni/net.d/* /var/lib/cni /run/flannel /var/lib/rollbook-host/node-claim /var/lib/rollbook-host/certificates
{
  for link in cni0 flannel.1 flannel-wg kube-ipvs0 vxlan.calico cilium_host cilium_vxlan; do ip link delete "$link"; done
  for family in ip ip6; do
    nft delete table "$family" kube-proxy
    rules=$("${family}tables-save") && printf '%s\n' "$rules" | grep -vE 'KUBE-|CNI-|FLANNEL-|CILIUM_|cali[-:]' | "${family}tables-restore"
  done
} >/dev/null 2>&1 || :
