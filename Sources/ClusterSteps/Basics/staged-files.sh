# Saves, changes and rolls back plain files. RemoteShell/Format.md has the layout.
#
#   open_change NAME          comes first
#   save_old PATH             saves the file as it is now, once for each change
#   note_written PATH FILE    comes before the change gives PATH the content of FILE
#   stage PATH MODE           saves the old file, and keeps standard input as the new one, without touching PATH
#   put_staged PATH           puts a staged file in place
#   put_back PATH             restores the old file. If there was none, it removes the new one, unless that was edited since
#   discard_change            forgets the change, with its copies
#   is_edited PATH            whether the file is neither the old one nor one that the change wrote
#
# `staged_paths` prints the staged files. `put_new` and `put_old` are `put_staged` and `put_back` for all of them.
# Sets: changes staged
# shellcheck disable=SC2094 # the copy is read, and the original is written
. Basics/file-writing.sh
. Basics/unfinished-runs.sh
changes=/var/lib/rollbook-host/changes
open_change() {
    staged=$changes/$1
    staged_paths | while IFS= read -r path; do
        is_saved "$path" || convert_format_1 "$path"
    done || fail "$staged cannot be converted to the present format"
}
digest_of() { sha256sum <"$1" | cut -d' ' -f1; }
is_saved() { [ -e "$staged/written$1" ]; }
is_as_written() { [ -f "$1" ] && grep -qsxF "$(digest_of "$1")" "$staged/written$1"; }
is_edited() { [ -e "$1" ] && ! is_as_written "$1" && ! cmp -s "$1" "$staged/old$1"; }

# FROM TO: copies content, owner, mode and label. The time is the present, so that a program which watches the file notices.
copy_whole() (
    mkdir -p -- "${2%/*}/" || exit 1
    draft=$(draft_of "$2")
    trap 'rm -f -- "$draft"' EXIT
    rm -f -- "$draft"
    umask 077
    set -C
    cat -- "$1" >"$draft" && cp --attributes-only --preserve=all --no-preserve=timestamps -- "$1" "$draft" || exit 1
    put_in_place "$draft" "$2"
)
# PATH COPY [DIGEST]: records COPY as the old file of PATH; if COPY does not exist, there was no old file.
record_old() (
    umask 077
    if [ -e "$2" ]; then copy_whole "$2" "$staged/old$1"; else rm -f -- "$staged/old$1"; fi || exit 1
    printf '%s\n' "${3:-saved}" | replace "$staged/written$1"
)
# Removes the changes of finished runs after 90 days. The kubelet's change belongs to no run, so it never expires, and removes nothing.
expire_changes() (
    name=${staged##*/}
    case $name in *.*) ;; *) exit 0 ;; esac
    find "$1" -mindepth 1 -maxdepth 1 -mtime +90 ! -name "${name%%.*}*" ! -name kubelet 2>/dev/null | remove_if_finished
)
save_old() (
    ! is_saved "$1" || exit 0
    expire_changes "$changes"
    record_old "$1" "$1"
)
# The folder is renamed first: half of it would read as a change whose old files did not exist.
discard_change() {
    rm -rf -- "$staged.discarded" || return 1
    [ ! -e "$staged" ] || { mv -T -- "$staged" "$staged.discarded" && sync "$changes" && rm -rf -- "$staged.discarded"; }
}
note_written() { digest_of "$2" >>"$staged/written$1" && sync "$staged/written$1"; }
stage() (
    umask 077
    save_old "$1" </dev/null && replace "$staged/new$1" "$2"
)
put_staged() { note_written "$1" "$staged/new$1" && replace "$1" "$(stat -c %a "$staged/new$1")" <"$staged/new$1"; }
put_back() {
    if [ -e "$staged/old$1" ]; then
        copy_whole "$staged/old$1" "$(readlink -m -- "$1")"
    elif is_as_written "$1"; then
        rm -f -- "$1" && sync "${1%/*}/"
    fi
}

staged_paths() { find "$staged/new" -type f ! -name '*.rollbook-new*' -printf '/%P\n' 2>/dev/null | sort; }
put_new() { staged_paths | while IFS= read -r path; do put_staged "$path" || exit 1; done; }
put_old() { staged_paths | while IFS= read -r path; do put_back "$path" || exit 1; done; }

# PATH: in format 1, the copies have no owner or mode of their own.
convert_format_1() {
    local old
    old=$staged/old$1
    if [ -e "$staged/empty$1" ]; then mkdir -p "${old%/*}" && : >"$old" || exit 1; fi
    if [ -e "$old" ] && [ -e "$1" ]; then cp --attributes-only --preserve=all -- "$1" "$old" || exit 1; fi
    digest_of "$staged/new$1" | replace "$staged/written$1" || exit 1
}
