# Runs kubeadm with these arguments, unless it has succeeded already, and prints its time. Its credentials are deleted afterwards.
. Access/Kubernetes/kubeadm.sh
. Access/Kubernetes/manifest-proxies.sh
. Basics/file-writing.sh
claim=/var/lib/rollbook-host/node-claim
given=/run/rollbook-kubeadm
kubeadm_log=/var/lib/rollbook-host/logs/kubeadm-$1.log
trap 'rm -rf "$given"' EXIT
read -r run attempt state <"$claim" || exit 1
[ "$state" != 'done' ] || exit 0
mkdir -p "${kubeadm_log%/*}"
# A new master uses a proxy only if the others do. Its own variables come first, because their exceptions name its address.
if [ -f "$given/proxies" ]; then
    proxies=$(cat "$given/proxies")
    if [ -z "$proxies" ] || [ -z "$(host_proxies)" ]; then use_proxies "$proxies"; fi
fi
start=$(date +%s)
systemctl enable -q kubelet
run_kubeadm 900 "$@" --config "$given/config.yaml" || exit 1
echo "$run $attempt done" | replace "$claim" || exit 1
echo "$(($(date +%s) - start)) s"
