# $1 the staged change, $2 seconds for a component to serve once the old one has stopped. Puts the old files back if one does not.
# shellcheck disable=SC2010 # these file names have no special characters
. Kubernetes/kubectl.sh
. Kubernetes/static-pod.sh
. General/staged-files.sh
allowed=$1; changed=; old=; start=$(date +%s)
logs() { ls -t /var/log/pods/kube-system_"$1"-*/"$1"/*.log 2>/dev/null | grep -vF -- "$known"; }
is_stopped() { for p in $(processes "$1"); do case $old in *" $p "*) return 1 ;; esac; done; }
serves() {
  running=$(processes "$1"); [ -n "$running" ] || return 1
  case $1 in
  etcd | kube-apiserver) K get --raw /readyz && K get --raw /api/v1/namespaces/kube-system ;;
  *) sleep 5; [ "$(processes "$1")" = "$running" ] ;;
  esac >/dev/null 2>&1
}
# The kubelet numbers a container's logs. One restart is forgiven: it may have met its predecessor's port, or an etcd that was starting.
has_crashed() { logs "$1" | grep -q '/[2-9][.]log$' || { [ -z "$(processes "$1")" ] && logs "$1" | grep -q '/1[.]log$'; }; }
is_decided() { if serves "$1"; then verdict=; else has_crashed "$1"; fi; }
reason() {
  log=$(logs "$1" | head -n 2 | xargs -r tail -qn 400 | cut -d' ' -f4-)
  [ -n "$log" ] || log=$(journalctl -q -o cat --since "@$start" -u kubelet -u "$1*" | tail -n 50)
  { printf '%s\n' "$log" | grep -iE '^error|command failed|^F[0-9]{4}|"fatal"|^flag provided|^invalid value' || printf '%s\n' "$log"; } |
    tail -n 1 | cut -c1-400
}
known=$(ls -d /var/log/pods/kube-system_* 2>/dev/null || echo none)
for name in etcd kube-apiserver kube-controller-manager kube-scheduler; do
  [ -f "$staged/new$kubernetes/manifests/$name.yaml" ] || continue
  changed="$changed $name"; old="$old $(processes "$name")"
  relabel "$staged/new$kubernetes/manifests/$name.yaml"
done
put_new || { put_old; fail 'its new files cannot be written'; }
for name in $changed; do
  echo "restarts $name"; verdict="$name does not serve"
  within 120 is_stopped "$name" && within "$allowed" is_decided "$name"
  [ -n "$verdict" ] || continue
  verdict="$verdict: $(reason "$name")"
  # The kubelet would hold a pod back that it has just stopped.
  sleep 1; for each in $changed; do relabel "$staged/old$kubernetes/manifests/$each.yaml"; done
  put_old || fail "$verdict; its old files cannot be put back from $staged/old"
  rm -rf "$staged"
  fail "$verdict; rolled back after $(($(date +%s) - start)) s"
done
