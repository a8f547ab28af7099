# Defines `use_minor MINOR`, after which `$source` makes the package manager use that minor's repository. The host's own entry
# and keyring are not touched.
# shellcheck disable=SC2034,SC2086,SC2154 # lists are split into words on purpose; shares variables with the script that includes it
. Access/Packages/repository-entries.sh
. Access/Packages/repository-key.sh

# COPY ADDRESS MINOR KEYRING ID. If the host's key has expired, the copy of the entry gets a keyring of its own.
read_minor() {
    file=$1; id=$5; own=${1%/*}/key-${4##*/}
    if ! read_lists && is_key_refused "$4"; then
        work=$(mktemp -d) || exit 1
        trap 'rm -rf "$work"' EXIT
        text=$(awk -v old="$4" -v new="$own" '(i = index($0, old)) { $0 = substr($0, 1, i - 1) new substr($0, i + length(old)) } 1' "$1")
        printf '%s\n' "$text" >"$1" && : >"$own" && chmod 644 "$own" || exit 1
        cat -- "$4" >"$own" 2>/dev/null
        # shellcheck disable=SC2317 # renew_key calls it
        put() { cat >"$1"; }
        renew_key "$own" "$2" "$3"
    fi
    [ -n "$is_read" ] || { printf '%s\n' "$said" >&2; return 1; }
}
# FOLDER: adds to `$source`, so that the package manager sees only the entry in `$copy`.
use_copy() {
    case $pm in
    apt-get) source="$source -o Dir::Etc::sourcelist=$copy -o Dir::Etc::sourceparts=-" ;;
    dnf) source="$source --setopt=reposdir=$1" ;;
    zypper) source="$source --reposd-dir $1" ;;
    esac
}
# FOLDER MINOR ADDRESS, then the entry as `entries` prints it. Without an address, it is the entry's own with that minor.
use_entry() {
    address=${3:-$(of_minor "$5" "$2")}
    copy=$1/${4##*/}
    suite_of_minor=-
    [ "$9" = - ] || suite_of_minor=$(of_minor "$9" "$2")
    # The address may have a login.
    (umask 077; alone "$4" "$5" "$address" "$9" "$suite_of_minor" >"$copy") || exit 1
    use_copy "$1"
    (read_minor "$copy" "$address" "$2" "$7" "$8")
}
use_minor() {
    best=$(choose "$1")
    [ -n "$best" ] || return 0
    (umask 022; mkdir -p "$store/source") && chmod 755 "$store" || exit 1
    use_entry "$store/source" "$1" '' $best || fail "the package repository of 1.$1 cannot be read"
}
