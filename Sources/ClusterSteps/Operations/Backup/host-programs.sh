# Read-only: the fact `cluster.programs`, parsed by HostPrograms.
# shellcheck disable=SC2154 # program-places.sh sets `version`
. Operations/Backup/program-places.sh
echo "architecture $(uname -m)"
for kit in etcd kube-apiserver kubectl; do
    locate "$kit" || continue
    if [ "$kit" = etcd ] && needs_etcdutl && ! (open_tree && program_folder etcdutl) >/dev/null 2>&1; then
        echo "without-etcdutl $version"
    else
        echo "$kit $version"
    fi
done
