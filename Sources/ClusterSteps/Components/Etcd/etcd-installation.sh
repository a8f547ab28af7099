# Read-only: the fact `etcd.installation`, parsed by EtcdInstallation.
. Components/Etcd/installed-etcd.sh

say() { printf '[%s]\n%s\n' "$1" "$2"; }
yes() { if "$@" >/dev/null 2>&1; then echo yes; fi; }
say form "$form"; say name "$name"; say data "$data"; say wal "$wal"; say peer "$peer"; say client "$client"
say source "$source"
case $form in
static-pod) version=$(sed -n '/^ *image: *[^ ]*etcd:v*\([^ "]*\)"*$/{s//\1/p;q;}' "$source") ;;
unit) version=$(etcd --version 2>/dev/null | sed -n 's/^etcd Version: //p') ;;
*) version= ;;
esac
say version "$version"; say fixed "$fixed"; say quota "$(flag quota-backend-bytes)"
case $form in
static-pod) [ "$source" = "$parked" ] && p=yes || p=; s=$(yes systemctl is-active kubelet) ;;
unit) p=yes; systemctl is-active -q etcd && p=; systemctl is-enabled -q etcd 2>/dev/null && p=; s=yes ;;
*) p=; s= ;;
esac
say parked "$p"; say starts "$s"; say running "$(yes running)"
d=$data; while [ -n "$d" ] && [ ! -d "$d" ]; do d=${d%/*}; done; d=${d:-/}
say stored "$([ -z "$data" ] || yes [ -d "$data/member" ])"
say mounted "$([ ! -d "$data" ] || { [ "$(stat -c %d "$data")" = "$(stat -c %d "$data/..")" ] || echo yes; })"
say logmounted "$([ ! -d "$wal" ] || { [ "$(stat -c %d "$wal")" = "$(stat -c %d "$wal/..")" ] || echo yes; })"
say owner "$(stat -c %U:%G "$d")"
say free "$(($(stat -f -c '%a * %S' "$d")))"
say size "$([ ! -f "$data/member/snap/db" ] || stat -c %s "$data/member/snap/db")"
say tools "$(for t in etcdutl etcdctl; do command -v "$t"; done)"
echo '[end]'
