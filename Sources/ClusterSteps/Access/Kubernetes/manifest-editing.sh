# Edits of a static pod's manifest that are made on the host itself. All other lines stay unchanged.
#
#   relabel MANIFEST                     makes it another pod for the kubelet
#   with_new_label MANIFEST              only prints that manifest
#   set_flags MANIFEST --NAME=VALUE…     sets these flags where the first of them stands; fails if it is not there
#
# All exit the script when they fail. Edits that a plan shows are made on the admin machine, by `BlockYAML`.
. Basics/file-writing.sh
with_new_label() {
    awk -v now="$(date +%s)" '
        /^[^ #]/ { in_metadata = /^metadata:/ }
        in_metadata && /^ +rollbook[.]io\/restarted:/ { next }
        at_labels && match($0, /^ +/) {
            printf "%srollbook.io/restarted: \"%s\"\n", substr($0, 1, RLENGTH), now
            at_labels = 0
            is_labelled = 1
        }
        { print }
        in_metadata && /^ +labels:[ \r]*$/ { at_labels = 1 }
        END { exit !is_labelled }' "$1" || fail "$1 has no labels to note the restart in"
}
relabel() {
    local edited
    edited=$(with_new_label "$1") || exit 1
    printf '%s\n' "$edited" | replace "$1" || exit 1
}
set_flags() {
    local edited
    edited=$(FLAGS=$(shift; printf '%s\n' "$@") awk '
        function name_of(flag) { sub(/^["\047]/, "", flag); sub(/[= "\047\r].*/, "", flag); return flag }
        BEGIN {
            count = split(ENVIRON["FLAGS"], flags, "\n")
            for (i = 1; i <= count; i++) is_given[name_of(flags[i])] = 1
        }
        !match($0, /^ *- +/) { lacks_value = 0; print; next }
        { dash = substr($0, 1, RLENGTH); name = name_of(substr($0, RLENGTH + 1)) }
        lacks_value && name !~ /^-/ { lacks_value = 0; next }
        { lacks_value = 0 }
        !(name in is_given) { print; next }
        { lacks_value = $0 !~ /=/ }
        name == name_of(flags[1]) && !are_set {
            for (i = 1; i <= count; i++) print dash flags[i]
            are_set = 1
        }
        END { exit !are_set }' "$1") || fail "$1 has no ${2%%=*} to replace"
    [ "$edited" = "$(cat "$1")" ] || printf '%s\n' "$edited" | replace "$1" || exit 1
}
