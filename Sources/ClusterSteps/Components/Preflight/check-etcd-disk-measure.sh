# $1 etcd's folder by the inventory, $2 kubeadm's; prints the program, the number of writes, and the 99th percentile in nanoseconds.
#
# The start of `dd`, a few milliseconds, is in its times: they are upper bounds. Source of fio's options: etcd.io "FAQ" and
# the WAL's usual record size.
. Components/Etcd/etcd-data-folder.sh

find_etcd_data "$2" "$1"
folder=$etcd_folder; while [ ! -d "$folder" ]; do folder=${folder%/*}; folder=${folder:-/}; done
free=$(df -Pk "$folder" | awk 'NR == 2 { print $4 }')
[ "$free" -gt 131072 ] || { echo "$folder has $free KiB free, too few to write on" >&2; exit 1; }
umask 077; work=$folder/.rollbook-disk.$$; mkdir "$work" || exit 1
trap 'rm -rf -- "$work"' EXIT; trap 'exit 1' INT TERM HUP
if command -v fio >/dev/null; then
    fio --rw=write --ioengine=sync --fdatasync=1 --directory="$work" --size=22m --bs=2300 --runtime=5 --name=rollbook \
        --output-format=json >"$work/said" 2>&1 || { tail -n 1 "$work/said" >&2; exit 1; }
    printf 'fio %s %s\n' "$(sed -n 's/.*"total_ios" : \([0-9]*\).*/\1/p' "$work/said" | sort -n | tail -n 1)" \
        "$(sed -n 's/.*"99.000000" : \([0-9]*\).*/\1/p' "$work/said" | tail -n 1)"
else
    count=0; end=$(($(date +%s) + 5))
    while [ "$count" -lt 500 ] && [ "$(date +%s)" -lt "$end" ]; do
        began=$(date +%s%N)
        dd if=/dev/zero of="$work/file" bs=2300 count=1 seek="$count" conv=notrunc,fdatasync 2>/dev/null || exit 1
        echo $(($(date +%s%N) - began)); count=$((count + 1))
    done >"$work/times"
    sort -n "$work/times" | awk '{ v[NR] = $1 } END { print "dd", NR, v[int(NR * 0.99 + 0.5)] }'
fi
