# $1 revisions to keep.
#
# A newer compaction by another client also counts as success.
. Components/Etcd/etcd-client.sh
set_up_etcdctl "$1"
shift

revision=$(run_etcdctl -w json endpoint status | tr -d '\n' | sed -n 's/.*"revision":\([0-9]*\).*/\1/p')
[ -n "$revision" ] || { echo 'its etcd does not answer' >&2; exit 1; }
revision=$((revision - $1)); [ "$revision" -gt 0 ] || { echo 0; exit 0; }
etcdctl_timeout=600s
if ! said=$(run_etcdctl compact --physical "$revision" 2>&1); then
    case $said in
    *'has been compacted'*) ;;
    *) printf '%s\n' "$said" | grep -v 'command terminated with exit code' | tail -n 1 >&2; exit 1 ;;
    esac
fi
echo "$revision"
