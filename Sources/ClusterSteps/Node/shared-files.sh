# Read-only: the files that all masters share: authorities, and what flags name besides kubeadm's own, such as the audit policy.
for name in ca front-proxy-ca etcd/ca; do printf '%s\n' "$1/$name.crt" "$1/$name.key"; done
printf '%s\n' "$1/sa.key" "$1/sa.pub" "$1/retired"
[ -e "$2/manifests/etcd.yaml" ] || printf '%s\n' "$1/apiserver-etcd-client.crt" "$1/apiserver-etcd-client.key"
{
  grep -hv -e '-log-path=' -e '--log-file=' "$2"/manifests/kube-[acs]*.yaml | sed -n "s/^ *- *[\"']*--[a-z-]*=\(\/[^\"' ]*\).*/\1/p"
  # Also what is mounted from below the folder of kubernetes: these files may name others.
  sed -n "s|^ *path: *\($2/.*\)|\1|p" "$2"/manifests/kube-[acs]*.yaml | grep -vxF "$1" | xargs -r -I{} find {} -type f -size -64k ! -name '*.log'
} | sort -u | while read -r file; do
  case $file in "$1"/apiserver* | "$1"/front-proxy-client.* | "$1"/etcd/* | "$2/scheduler.conf" | "$2/controller-manager.conf") ;;
  *) [ ! -f "$file" ] || echo "$file" ;; esac
done
