# Installs verified downloads. $1 is the run of an upgrade, or empty; then NAME VERSION FILE for each binary.
#
# The binaries that it replaces are kept, so that a rollback needs no download. A link is replaced, and its target is left alone.
# Sets: draft
. Access/Packages/package-manager.sh
. Access/Packages/plain-binaries.sh
. Access/Packages/binary-store.sh
set_up_packages
find_plain_kubelet

run=$1; shift
# NAME FOLDER: whether the rollback of an unfinished run would install the version in that folder.
is_needed_for_rollback() (
    for noted in "$package_store"/before/*-"$1"; do
        if is_of_unfinished_run "$noted" && grep -qxF -- "${2##*/}" "$noted"; then exit 0; fi
    done
    exit 1
)
# NAME VERSION FILE
keep_replaced() {
    (umask 077; mkdir -p -- "$replaced/$2") && copy_file "$3" "$replaced/$2/$1" && touch -- "$replaced/$2/$1" || return 1
    # shellcheck disable=SC2012 # the names are versions
    ls -t "$replaced"/*/"$1" | tail -n +4 | while IFS= read -r oldest; do
        if is_needed_for_rollback "$1" "${oldest%/*}"; then continue; fi
        rm -f -- "$oldest"
        rmdir --ignore-fail-on-non-empty -- "${oldest%/*}"
    done
}
replace_binary() {
    local name version file old
    name=$1; version=$2; file=$3; old=
    if [ -e "$file" ]; then
        is_plain_binary "$file" || fail "$file is a script or belongs to a package, so Rollbook does not replace it"
        old=$(version_of_binary "$name" "$file")
    fi
    [ "$old" != "$version" ] || return 0
    draft=$(draft_of "$file")
    trap 'rm -f -- "$draft"' EXIT
    mkdir -p -- "${file%/*}" && install -m 0755 -- "$fetched/$version/$name" "$draft" || fail "$file cannot be written"
    [ "$(version_of_binary "$name" "$draft")" = "$version" ] || fail "$fetched/$version/$name does not run as $name $version"
    [ -z "$old" ] || keep_replaced "$name" "$old" "$file" || fail "$file cannot be kept in $replaced"
    put_in_place "$draft" "$file" || fail "$file cannot be replaced"
    ! command -v restorecon >/dev/null || restorecon "$file"
}

umask 022
[ -z "$run" ] || require_not_rolled_back "$run"
while [ $# -ge 3 ]; do
    [ -z "$run" ] || note_version "$run" "$1" "$(version_on_node "$1")"
    replace_binary "$1" "$2" "$3"
    shift 3
done
exit 0
