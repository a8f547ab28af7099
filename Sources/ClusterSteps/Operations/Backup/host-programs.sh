# Read-only: the fact `cluster.programs`, parsed by HostPrograms.
. Operations/Backup/program-places.sh
find_etcd_installation "$1"
echo "architecture $(uname -m)"
for kit in etcd kube-apiserver kubectl; do
    locate "$kit" || continue
    if [ "$kit" = etcd ] && needs_etcdutl && ! (open_tree && program_folder etcdutl) >/dev/null 2>&1; then
        echo "without-etcdutl $version"
    else
        echo "$kit $version"
    fi
done
