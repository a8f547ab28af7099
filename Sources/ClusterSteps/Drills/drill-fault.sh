# $1 action, $2 the drill, $3 the folder of kubernetes, $4 the fault, $5 its seconds, $6 the ports of SSH.
#
# The way back is a unit that a timer starts, and that also runs at boot; it is tried until it works, and then removes itself.
. Kubernetes/static-pod.sh
kubernetes=$3; folder=/var/lib/rollbook-host/drill; unit=/etc/systemd/system/rollbook-drill
mkdir -p "$folder" && exec 9>"$folder/lock" && flock -w 60 9 || exit 1
drill=; { read -r drill since <"$folder/started"; } 2>/dev/null
case $1 in
age) [ "$drill" != "$2" ] || echo $(($(date +%s) - since)); exit 0 ;;
look) [ ! -e "$unit.timer" ] || echo armed; exit 0 ;;
heal) systemctl start rollbook-drill.service; exit 0 ;;
esac
[ "$drill" != "$2" ] || exit 0
trap '' HUP PIPE TERM
service=; pod=; cut=
case $4 in
proxy) service=haproxy; systemctl is-active -q haproxy || service=nginx ;;
keepalived | kubelet) service=$4 ;;
apiserver) pod=kube-apiserver ;;
etcd) if [ -f "$kubernetes/manifests/etcd.yaml" ]; then pod=etcd; else service=etcd; fi ;;
# A dead host does not answer ARP for the VIP. Behind the rules, keepalived's farewell is not heard.
holder | master) cut=yes; ! systemctl is-active -q keepalived || service=keepalived ;;
esac
[ -z "$service" ] || systemctl is-active -q "$service" || fail "$service does not run as a unit of systemd"
[ -z "$cut" ] || command -v nft >/dev/null || fail 'nft is not installed (package nftables)'
manifest=$kubernetes/manifests/$pod.yaml aside=$kubernetes/manifests/.rollbook-drill
{
  echo 'set -e'
  [ -z "$cut" ] || echo 'nft add table inet rollbook_drill; nft delete table inet rollbook_drill'
  [ -z "$service" ] || echo "systemctl reset-failed $service || :; systemctl start $service"
  [ -z "$pod" ] || echo "[ ! -e '$aside' ] || mv -T '$aside' '$manifest'"
  echo "systemctl stop rollbook-drill.timer || :; rm -f ${unit%/*}/*.wants/rollbook-drill.service $unit.service $unit.timer"
} | replace "$folder/heal" || exit 1
printf '%s\n' '[Unit]' 'Description=Heals the fault of a Rollbook drill' StartLimitIntervalSec=0 '[Service]' \
  "ExecStart=/usr/bin/flock $folder/lock /bin/sh $folder/heal" Restart=on-failure RestartSec=1 '[Install]' WantedBy=multi-user.target |
  replace "$unit.service" 644 || exit 1
printf '%s\n' '[Timer]' "OnActiveSec=$5" AccuracySec=100ms | replace "$unit.timer" 644 || exit 1
if ! { systemctl enable -q rollbook-drill.service && sync "${unit%/*}/multi-user.target.wants" && systemctl restart rollbook-drill.timer; }; then
  sh "$folder/heal"; fail 'the way back cannot be armed'
fi
[ -z "$cut" ] || for way in input:iif output:oif; do
  echo "table inet rollbook_drill { chain ${way%:*} { type filter hook ${way%:*} priority -500; policy drop; ${way#*:} lo accept
    icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert } accept; tcp dport { $6 } accept; tcp sport { $6 } accept; }; }"
done | nft -f - || exit 1
[ -z "$service" ] || systemctl stop "$service" || exit 1
if [ -n "$pod" ]; then
  running=$(processes "$pod"); mv -T "$manifest" "$aside" || exit 1
  for process in $running; do kill -KILL "$process"; done
  # As another pod, it is not held back for having crashed.
  relabel "$aside"
fi
echo "$2 $(date +%s)" | replace "$folder/started"
