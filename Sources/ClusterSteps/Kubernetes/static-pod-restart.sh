# $1 the folder of kubernetes, $2 the component; a component without a manifest does not run here.
. Kubernetes/control-plane-processes.sh

kubernetes=$1 wanted=$2; manifest=$kubernetes/manifests/$wanted.yaml new=$kubernetes/manifests/.rollbook-$wanted.yaml
[ -f "$manifest" ] || { echo "no manifest"; exit 0; }
data=$(sed -n "s/^ *- *[\"']*--data-dir=\([^\"']*\).*/\1/p" "$manifest" | head -n 1)
processes() {
    for d in /proc/[0-9]*; do
        # An application's etcd is none of it.
        is_component "$d" || { [ "$component" = etcd ] &&
            { tr '\0' '\n' <"$d/cmdline"; } 2>/dev/null | grep -qxF -- "--data-dir=${data:-/}"; } || continue
        [ "$component" != "$wanted" ] || printf ' %s ' "${d##*/}"
    done
}
old=$(processes)
cp -p -- "$manifest" "$new" && awk -v now="$(date +%s)" '
    /^[^ #]/ { inside = /^metadata:/ }
    inside && /^ +rollbook[.]io\/restarted:/ { next }
    open && match($0, /^ +/) { printf "%srollbook.io/restarted: \"%s\"\n", substr($0, 1, RLENGTH), now; open = 0; done = 1 }
    { print }
    inside && /^ +labels: *$/ { open = 1 }
    END { exit !done }' "$manifest" >"$new" || { rm -f "$new"; echo "$manifest has no labels to note the restart in" >&2; exit 1; }
sync "$new" && mv -T -- "$new" "$manifest" && sync "$kubernetes/manifests" || exit 1
restarted() {
    now=$(processes); [ -n "$now" ] || return 1
    for p in $old; do case $now in *" $p "*) return 1 ;; esac; done
}
end=$(($(date +%s) + 180)); until restarted; do
    [ "$(date +%s)" -lt "$end" ] || { echo "$wanted was not restarted within 3 min of the change of its manifest" >&2; exit 1; }
    sleep 0.5
done
