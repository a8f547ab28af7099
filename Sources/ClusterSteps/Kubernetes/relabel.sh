# Defines `relabel MANIFEST`, which makes it another pod for the kubelet.
. General/shell-basics.sh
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
