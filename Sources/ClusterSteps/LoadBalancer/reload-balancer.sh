# Puts a staged configuration in place, and takes it back within 10 s if the load balancer is worse off.
#
# $1 `new`, or `old` for an undo; $2 the VIP; $3 the API servers' port; $4 and $5 this host and the VIP as ADDRESS:PORT; $6 the program;
# then its files. Exits with 4 when nothing was touched.
# shellcheck disable=SC2016 # expanded by the inner shell
. LoadBalancer/haproxy-socket.sh
. General/staged-files.sh
version=$1 vip=$2 port=$3 own=$4 shared=$5 program=$6; shift 6
[ -n "$(paths)" ] || exit 0

# The program sees the new files under their real names, with all includes, in a mount namespace of its own.
check() {
  for file; do shift; [ -e "$file" ] || file=$staged/new$file; set -- "$@" -f "$file"; done
  case $program in haproxy) set -- -c "$@" ;; keepalived) set -- -t "$@" ;; nginx) set -- -t -c "$2" ;; esac
  said=$(paths | unshare -m sh -c 'while read -r p; do [ ! -e "$p" ] || mount --bind "$0$p" "$p" || exit; done; timeout 60 "$@"' \
    "$staged/new" "$program" "$@" 2>&1) && return 0
  said=$(printf '%s\n' "$said" | grep -vE 'SECURITY VIOLATION|WARNING|NOTICE|Truncating auth_pass|^Terminated')
  [ "$program" = keepalived ] && [ -z "$said" ]
}
holds() { if [ -n "$vip" ] && ip -o addr show to "$vip" | grep -q .; then echo holds; else echo 'does not hold'; fi; }
answers() {
  target=$own; [ "$(holds)" != holds ] || target=$shared
  curl -gsk --noproxy '*' -m 2 -o /dev/null -w '%{http_code}' "https://$target/version" | grep -qE '^(200|40[13])'
}
# Prints `ADDRESS:PORT BACKEND/SERVER OPERATIONAL ADMINISTRATIVE`.
servers() { [ "$program" != haproxy ] || ask 'show servers state' 2>/dev/null | awk '$1 + 0 && NF > 18 { print $5 ":" $19, $2 "/" $4, $6, $7 }'; }
# HAProxy forgets drains in a reload, those of other backends too.
restore_drains() {
  printf '%s\n' "$before" | while read -r address name _ bits; do
    case $((${bits:-0} & 9)) in 0) continue ;; 8) state=drain ;; *) state=maint ;; esac
    [ "${address##*:}" != "$port" ] || name=$(servers | awk -v wanted="$address" '$1 == wanted { print $2; exit }')
    ask "set server $name state $state" >/dev/null
  done
  for note in "$held"/*,*; do servers | grep -qF " $(echo "${note##*/}" | tr , /) " || rm -f -- "$note"; done
}
worker() { ask 'show info' 2>/dev/null | grep '^Pid:'; }
has_new_worker() { now=$(worker) && [ "$now" != "$old_worker" ]; }
# Never a restart: a bad file would leave it down, with its start limit used up.
load() {
  old_worker=; [ "$program" != haproxy ] || old_worker=$(worker)
  if systemctl is-active -q "$program"; then systemctl reload "$program"
  else systemctl reset-failed "$program"; systemctl enable -q --now "$program"; fi 2>/dev/null || return 1
  [ -z "$old_worker" ] || { within 3 has_new_worker && restore_drains; }
}
# Prints what is worse than before.
harm() {
  systemctl is-active -q "$program" || { echo "$program has stopped"; return; }
  if [ "$program" = keepalived ]; then
    [ -z "$was_active" ] || [ "$(holds)" = "$held_before" ] || { echo "it now $(holds) the VIP"; return; }
  fi
  [ -z "$answered" ] || answers || answers || { echo 'the API no longer answers through it'; return; }
  servers | while read -r address name state _; do
    case $state:$address in 0:*:"$port") ! printf '%s\n' "$before" | grep -q "^$address [^ ]* 2 " || echo "$name is down" ;; esac
  done | head -n 1
}
is_harmed() { found=$(harm); [ -n "$found" ]; }
in_fault() { journalctl -q -o cat -u keepalived --since "@$start" | grep -E 'Entering [A-Z]+ STATE' | tail -n 1 | grep -q FAULT; }

before=$(servers)
if [ "$version" = old ]; then
  paths | while read -r p; do cmp -s "$p" "$staged/new$p" || cmp -s "$p" "$staged/old$p" || [ ! -e "$p" ] || fail "$p was changed since"; done || exit 1
  put_old && if [ -s "$1" ]; then load; else systemctl disable -q --now "$program"; fi
  exit
fi
check "$@" || {
  rm -rf "$staged"
  echo "$program refuses the new configuration, and was not touched: $(printf '%s\n' "$said" | head -n 1)" >&2; exit 4
}
held_before=$(holds); answered=; was_active=
! answers || answered=yes
! systemctl is-active -q "$program" || was_active=yes
start=$(date +%s); found=
# Long enough for a silent peer or a failing check to show; a proxy that served no one cannot get worse.
watch=6; [ -n "$answered$before" ] || [ "$program" = keepalived ] || watch=0
if put_new && load; then within "$watch" is_harmed; else found="$program does not load it"; fi
if [ -z "$found" ] && [ "$program" = keepalived ] && in_fault; then found='its check fails, so it could not take the VIP'; fi
if [ -n "$found" ]; then
  put_old || fail "$found; the old files cannot be put back from $staged/old"
  if [ -n "$was_active" ]; then load || load; else systemctl disable -q --now "$program"; fi || fail "$found; $program does not load the old files either"
  rm -rf "$staged"
  fail "with the new configuration $found; rolled back after $(($(date +%s) - start)) s"
fi
# A connection may have reached a drained API server in the moment after the reload; short requests are over by now.
servers | while read -r address name _ bits; do
  [ "${address##*:}" != "$port" ] || [ "$bits" = 0 ] || ask "shutdown sessions server $name" >/dev/null
done
if [ -d "/proc/${old_worker#Pid: }/fd" ]; then echo "HAProxy's old worker ${old_worker#Pid: } still serves earlier sessions"; fi
