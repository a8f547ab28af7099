# Defines `processes COMPONENT`, `is_restarted COMPONENT OLD_PROCESSES`, and `relabel MANIFEST`, which makes it another pod for the kubelet.
# shellcheck disable=SC2154 # the including script sets `kubernetes`
. Kubernetes/control-plane-processes.sh
. General/shell-basics.sh
processes() {
  data=$(sed -n "s/^ *- *[\"']*--data-dir=\([^\"']*\).*/\1/p" "$kubernetes/manifests/$1.yaml" | head -n 1)
  for d in /proc/[0-9]*; do
    # An application's etcd has another data directory.
    is_component "$d" || { [ "$component" = etcd ] &&
      { tr '\0' '\n' <"$d/cmdline"; } 2>/dev/null | grep -qxF -- "--data-dir=${data:-/}"; } || continue
    [ "$component" != "$1" ] || printf ' %s ' "${d##*/}"
  done
}
is_restarted() {
  now=$(processes "$1"); [ -n "$now" ] || return 1
  for p in $2; do case $now in *" $p "*) return 1 ;; esac; done
}
relabel() {
  text=$(awk -v now="$(date +%s)" '
    /^[^ #]/ { inside = /^metadata:/ }
    inside && /^ +rollbook[.]io\/restarted:/ { next }
    open && match($0, /^ +/) { printf "%srollbook.io/restarted: \"%s\"\n", substr($0, 1, RLENGTH), now; open = 0; done = 1 }
    { print }
    inside && /^ +labels: *$/ { open = 1 }
    END { exit !done }' "$1") || fail "$1 has no labels to note the restart in"
  printf '%s\n' "$text" | replace "$1" || exit 1
}
