# All scripts write files through these functions: as a draft next to the target, which is synced and then renamed.
#
# After a crash the file is the old one or the new one, and the next attempt takes over the draft.
#
#   replace FILE [MODE]       writes standard input. It follows a link, and an existing file keeps its owner, mode and
#                             label. Empty input is taken for a failure earlier in the pipeline
#   copy_file FROM TO         copies, with owner, mode and time
#   put_in_place DRAFT FILE   the last step alone, for a draft that is checked first
. Basics/shell-basics.sh
# Tools that read whole folders skip names that start with a dot (the kubelet), or that have another extension (dnf).
draft_of() { printf '%s/.%s.rollbook-new' "${1%/*}" "${1##*/}"; }
put_in_place() { sync "$1" && mv -fT -- "$1" "$2" && sync "${2%/*}/"; }
copy_file() { cp -p -- "$1" "$(draft_of "$2")" && put_in_place "$(draft_of "$2")" "$2"; }
replace() (
    mkdir -p -- "${1%/*}" || exit 1
    file=$(readlink -f -- "$1") || exit 1
    draft=$(draft_of "$file")
    trap 'rm -f -- "$draft"' EXIT
    rm -f -- "$draft"
    umask 077
    set -C
    cat >"$draft" && [ -s "$draft" ] || fail "cannot write $file"
    if [ -e "$file" ]; then
        cp --attributes-only --preserve=all --no-preserve=timestamps -- "$file" "$draft" || exit 1
    else
        chmod "${2:-600}" "$draft" || exit 1
    fi
    put_in_place "$draft" "$file"
)
