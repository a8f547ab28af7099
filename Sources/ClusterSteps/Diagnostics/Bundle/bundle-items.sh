# Defines `item KIND NAME BYTES COMMAND…`, which prints the last BYTES of what a command prints, for `BundleItem` to read. It needs `LC_ALL=C`.
#
# An item starts with the byte 036 and the line `KIND whole|cut NAME`. `used` is set to its size. An empty item is left out.
# `last_item` ends the output, and names the items whose command failed.
# Sets: failed used
failed=
item() {
    local kind name most text extent
    kind=$1 name=$2 most=$3
    shift 3
    # The last letter is the command's result. It also keeps the shell from dropping trailing newlines, which count for the size.
    text=$({ "$@" 2>&1 </dev/null && printf y || printf n; } | tr -d '\000\036' | tail -c "$((most + 2))")
    case $text in *n) failed="$failed $name" ;; esac
    text=${text%?}
    used=${#text}
    [ "$used" -gt 1 ] || return 0
    if [ "$used" -gt "$most" ]; then extent='cut'; else extent=whole; fi
    printf '\036%s %s %s\n%s' "$kind" "$extent" "$name" "$text"
}
last_item() {
    if [ -z "$failed" ]; then printf '\036end whole end\n'; else printf '\036end failed end\n'; echo "reading failed for$failed" >&2; fi
}
