# $1 the run, $2 `with-secrets` where those are wanted; prints an archive.
#
# tar needs each file's size before its bytes, so one kind at a time is stored on the master's disk, in a folder that only root can read.
# The folder is removed when the script exits; if the script is killed, a later run removes it after a day.
. Access/Kubernetes/kubernetes-list.sh
set_up_api "$1" "$2" "$3" "$4"
shift 4

# An attempt that has lost its connection may still run, and remove its own folder.
base=/var/lib/rollbook-host; dir=$base/resources.$1.$$; secrets=$2
umask 077
find "$base" -maxdepth 1 -name 'resources.*' -mmin +1440 -exec rm -rf -- {} + 2>/dev/null
rm -rf -- "$dir"; mkdir -p "$dir/resources" || exit 1
trap 'cd /; rm -rf -- "$dir"' EXIT; trap 'exit 1' HUP INT TERM PIPE
cd "$dir" || exit 1
run_kubectl api-resources --verbs=list --no-headers >found 2>said
code=$?; said=$(grep -v '^[EIWF][0-9]' said | tail -n 1)
[ -s found ] || { echo "${said:-kubectl lists no kinds}" >&2; exit 1; }
[ "$code" = 0 ] || echo "missing api-resources ${said:-some groups did not answer}" >&2
awk '{ print $1, $(NF - 2), $NF }' found >kinds
while read -r plural version kind; do
    case $version in */*) group=${version%/*}; name=$plural.$group; api=apis ;; *) group=core; name=$plural; api=api ;; esac
    case $name in
    *[!a-z0-9.-]* | .* | events | events.events.k8s.io | componentstatuses | *.metrics.k8s.io) continue ;;
    secrets) [ "$secrets" = with-secrets ] || continue ;;
    esac
    file=resources/$group/$plural.json; mkdir -p "resources/$group" || exit 1
    if [ "$(df -Pk . | awk 'NR == 2 { print $4 }')" -lt 1048576 ]; then
        echo "missing $name less than 1 GiB is free on the master's disk" >&2; continue
    fi
    copy_objects "/$api/$version/$plural" "$version" "$kind" "$file" 2>said; code=$?
    # Without the blocks of zeros that end an archive: others follow.
    [ "$code" != 0 ] || tar --numeric-owner -b 1 -cf - "$file" | head -c -1024
    rm -f -- "$file"; [ "$code" != 0 ] || continue
    said=$(grep -v '^[EIWF][0-9]' said | tail -n 1)
    [ "$code" != 124 ] || said="it took longer than $kubectl_timeout s"
    printf 'missing %s %s\n' "$name" "${said:-kubectl ended with $code}" >&2
done <kinds || exit 1
head -c 1024 /dev/zero
