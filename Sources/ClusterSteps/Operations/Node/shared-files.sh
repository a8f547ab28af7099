# Read-only: the files that all masters share: CAs, and what flags name besides kubeadm's own, such as the audit
# policy. $1 the folder of certificates, $2 that of kubernetes.
. Access/Kubernetes/manifest-flags.sh
pki=$1
kubernetes=$2

named_by_flags() {
    printf '%s\n' "$flags_of_pod" | grep -v -e '-log-path=' -e '^--log-file=' | sed -n 's|^[^=]*=\(/.*\)|\1|p'
}
# What is mounted from below the folder of kubernetes: a file that a flag names may name these.
mounted() {
    sed -n "s|^ *path: *\($kubernetes/.*\)|\1|p" "$1" | while IFS= read -r volume; do
        [ "$volume" -ef "$pki" ] || find "$volume" -type f -size -64k ! -name '*.log'
    done
}
# A flag may name the same file through a link.
is_of_one_master() {
    local own_file
    for own_file in "$pki"/apiserver* "$pki"/front-proxy-client.* "$pki"/etcd/* \
        "$kubernetes/scheduler.conf" "$kubernetes/controller-manager.conf"; do
        [ ! "$1" -ef "$own_file" ] || return 0
    done
    return 1
}

for name in ca front-proxy-ca etcd/ca; do printf '%s\n' "$pki/$name.crt" "$pki/$name.key"; done
printf '%s\n' "$pki/sa.key" "$pki/sa.pub" "$pki/retired"
if [ ! -e "$kubernetes/manifests/etcd.yaml" ]; then
    printf '%s\n' "$pki/apiserver-etcd-client.crt" "$pki/apiserver-etcd-client.key"
fi
set --
for manifest in "$kubernetes"/manifests/kube-[acs]*.yaml; do [ ! -r "$manifest" ] || set -- "$@" "$manifest"; done
read_flags "$@"
{
    named_by_flags
    for manifest; do mounted "$manifest"; done
} | sort -u | while read -r file; do
    if [ -f "$file" ] && ! is_of_one_master "$file"; then echo "$file"; fi
done
