# Defines `use_minor MINOR`, after which `$source_options` makes the package manager use that minor's repository. The host's own entry
# and keyring are not touched.
# Reads: is_read package_manager package_store said
# Sets: source_options work
# shellcheck disable=SC2086 # lists are split into words on purpose
. Access/Packages/repository-entries.sh
. Access/Packages/repository-key.sh

# For `renew_key`. The file is a copy, so nothing is kept for a rollback.
put_repository_file() { cat >"$1"; }
# COPY ADDRESS MINOR KEYRING ID. If the host's key has expired, the copy of the entry gets a keyring of its own.
read_minor() {
    local file id own text
    file=$1; id=$5; own=${1%/*}/key-${4##*/}
    if ! read_lists && is_key_refused "$4"; then
        work=$(mktemp -d) || exit 1
        trap 'rm -rf "$work"' EXIT
        text=$(awk -v old="$4" -v new="$own" '(i = index($0, old)) { $0 = substr($0, 1, i - 1) new substr($0, i + length(old)) } 1' "$1")
        printf '%s\n' "$text" >"$1" && : >"$own" && chmod 644 "$own" || exit 1
        cat -- "$4" >"$own" 2>/dev/null
        renew_key "$own" "$2" "$3"
    fi
    [ -n "$is_read" ] || { printf '%s\n' "$said" >&2; return 1; }
}
# FILE: adds to `source_options`, so that the package manager sees only the entry in it.
use_copy() {
    case $package_manager in
    apt-get) source_options="$source_options -o Dir::Etc::sourcelist=$1 -o Dir::Etc::sourceparts=-" ;;
    dnf) source_options="$source_options --setopt=reposdir=${1%/*}" ;;
    zypper) source_options="$source_options --reposd-dir ${1%/*}" ;;
    esac
}
# FOLDER MINOR ADDRESS, then the entry as `repository_entries` prints it. Without an address, it is the entry's own with that minor.
use_entry() {
    local address copy suite_of_minor
    address=${3:-$(of_minor "$5" "$2")}
    copy=$1/${4##*/}
    suite_of_minor=-
    [ "$9" = - ] || suite_of_minor=$(of_minor "$9" "$2")
    # The address may have a login.
    (umask 077; changed_entry_alone "$4" "$5" "$address" "$9" "$suite_of_minor" >"$copy") || exit 1
    use_copy "$copy"
    (read_minor "$copy" "$address" "$2" "$7" "$8")
}
use_minor() {
    local best
    best=$(nearest_entry "$1")
    [ -n "$best" ] || return 0
    (umask 022; mkdir -p "$package_store/source") && chmod 755 "$package_store" || exit 1
    use_entry "$package_store/source" "$1" '' $best || fail "the package repository of 1.$1 cannot be read"
}
