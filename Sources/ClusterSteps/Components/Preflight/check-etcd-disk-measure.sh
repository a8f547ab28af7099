# $1 etcd's folder by the inventory, $2 kubeadm's; prints the program, the number of writes, and the 99th percentile in nanoseconds.
#
# The start of `dd`, a few milliseconds, is in its times: they are upper bounds. Source of fio's options: etcd.io "FAQ" and
# the WAL's usual record size.
. Components/Etcd/etcd-data-folder.sh

find_etcd_data "$2" "$1"
d=$etcd_folder; while [ ! -d "$d" ]; do d=${d%/*}; d=${d:-/}; done
free=$(df -Pk "$d" | awk 'NR == 2 { print $4 }')
[ "$free" -gt 131072 ] || { echo "$d has $free KiB free, too few to write on" >&2; exit 1; }
umask 077; t=$d/.rollbook-disk.$$; mkdir "$t" || exit 1
trap 'rm -rf -- "$t"' EXIT; trap 'exit 1' INT TERM HUP
if command -v fio >/dev/null; then
    fio --rw=write --ioengine=sync --fdatasync=1 --directory="$t" --size=22m --bs=2300 --runtime=5 --name=rollbook \
        --output-format=json >"$t/said" 2>&1 || { tail -n 1 "$t/said" >&2; exit 1; }
    printf 'fio %s %s\n' "$(sed -n 's/.*"total_ios" : \([0-9]*\).*/\1/p' "$t/said" | sort -n | tail -n 1)" \
        "$(sed -n 's/.*"99.000000" : \([0-9]*\).*/\1/p' "$t/said" | tail -n 1)"
else
    i=0; end=$(($(date +%s) + 5))
    while [ "$i" -lt 500 ] && [ "$(date +%s)" -lt "$end" ]; do
        a=$(date +%s%N)
        dd if=/dev/zero of="$t/file" bs=2300 count=1 seek="$i" conv=notrunc,fdatasync 2>/dev/null || exit 1
        echo $(($(date +%s%N) - a)); i=$((i + 1))
    done >"$t/times"
    sort -n "$t/times" | awk '{ v[NR] = $1 } END { print "dd", NR, v[int(NR * 0.99 + 0.5)] }'
fi
