# $1 unit, $2 `enable`, `disable` or nothing, $3 `running`, `stopped` or nothing, $4 `restart` or nothing; prints the earlier state.
#
# A started unit is watched until it has stayed up for 3 s, because a unit that fails at once does not count as started.
property() { systemctl show -p "$1" -- "$unit" | sed 's/^[^=]*=//'; }
fail() {
    local last
    last=$(journalctl -u "$unit" -n 1 -o cat --no-pager 2>/dev/null)
    printf '%s%s\n' "$1" "${last:+; its last words: $last}" >&2; exit 1
}
unit=$1
if [ "$(property LoadState)" = not-found ] || [ "$(property NeedDaemonReload)" = yes ]; then
    systemctl daemon-reload || exit 1
fi
[ "$(property LoadState)" != not-found ] || { echo "there is no unit $unit" >&2; exit 1; }
case $(property ActiveState) in active | activating | reloading | refreshing) was=running ;; *) was=stopped ;; esac
case $(property UnitFileState) in enabled | enabled-runtime) boot=enabled ;; *) boot=disabled ;; esac
echo "$was $boot"
case $2 in enable | disable) [ "$boot" = "${2}d" ] || systemctl -q "$2" -- "$unit" || exit 1 ;; esac
act=
case $3.$was in running.stopped) act=start ;; stopped.running) act=stop ;; esac
[ "$4.$was" != restart.running ] || act=restart
[ -n "$act" ] || exit 0
systemctl "$act" -- "$unit" || fail "systemctl $act ended with $?"
looks=0; good=0
while :; do
    state=$(property ActiveState)
    if [ "$act" = stop ]; then case $state in inactive | failed) exit 0 ;; esac
    else
        case $state in
        active) good=$((good + 1)); [ "$good" -lt 4 ] || exit 0 ;;
        inactive | failed) fail "$unit is $state after $act" ;;
        *) good=0 ;;
        esac
    fi
    looks=$((looks + 1)); [ "$looks" -lt 120 ] || fail "$unit is still $state 2 minutes after $act"
    sleep 1
done
