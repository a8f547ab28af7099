# Scripts that change the entry of Kubernetes' package repository and its key, and roll that back.
#
# $1 run, taken off the arguments.
#
# Defines `put FILE`, which saves the file's original once per run and atomically replaces the file with standard input, and `put_back`,
# which restores every file that is still as the run wrote it.
. Access/Packages/package-manager.sh
. Access/Packages/repository-entries.sh

kept="/var/lib/rollbook-host/repository/$1"; shift
name_of() { printf '%s' "$1" | tr / _; }
sum_of() { sha256sum <"$1" | cut -d' ' -f1; }
put() {
    (umask 077; mkdir -p "$kept") && mkdir -p "${1%/*}" || exit 1
    n=$kept/$(name_of "$1"); fresh=$(draft_of "$1")
    if [ ! -e "$n" ] && [ ! -e "$n.absent" ]; then
        grep -qxF "$1" "$kept/files" 2>/dev/null || printf '%s\n' "$1" >>"$kept/files"
        if [ -e "$1" ]; then copy_file "$1" "$n"; else : >"$n.absent"; fi \
            && sync "$kept" || fail "$1 cannot be kept in $kept"
    fi
    rm -f "$fresh"; if [ -e "$1" ]; then cp -p -- "$1" "$fresh"; else : >"$fresh" && chmod 644 "$fresh"; fi \
        && cat >"$fresh" && sum_of "$fresh" >"$n.written" && sync "$n.written" && put_in_place "$fresh" "$1" \
        || fail "$1 cannot be written"
}
put_back() {
    [ -e "$kept/files" ] || return 0
    while IFS= read -r f; do
        n=$kept/$(name_of "$f"); [ -e "$n.written" ] || continue
        if [ -e "$f" ] && [ "$(sum_of "$f")" != "$(cat "$n.written")" ]; then
            [ -e "$n" ] && cmp -s "$n" "$f" || echo "$f was changed in the meantime, and stays as it is" >&2
            continue
        fi
        if [ -e "$n" ]; then copy_file "$n" "$f"
        elif [ -e "$n.absent" ]; then rm -f -- "$f"; fi || fail "$f cannot be put back"
        sync "${f%/*}"
    done <"$kept/files"
}
