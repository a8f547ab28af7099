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
        printf '%s\n' "$text" >"$1" && cp -- "$4" "$own" && chmod 644 "$own" || exit 1
        # shellcheck disable=SC2317 # renew_key calls it
        put() { cat >"$1"; }
        renew_key "$own" "$2" "$3"
    fi
    printf '%s\n' "$said" >&2
    [ -n "$is_read" ]
}
use_minor() {
    best=$(choose "$1")
    [ -n "$best" ] || return 0
    set -- "$1" $best; old=$3; dir="$store/source"
    (umask 022; mkdir -p "$dir") && chmod 755 "$store" && rewritten "$2" "$old" "$(of_minor "$old" "$1")" >"$dir/${2##*/}" || exit 1
    case $pm in
    apt-get) source="-o Dir::Etc::sourcelist=$dir/${2##*/} -o Dir::Etc::sourceparts=-" ;;
    dnf) source="--setopt=reposdir=$dir" ;;
    zypper) source="--reposd-dir $dir" ;;
    esac
    (read_minor "$dir/${2##*/}" "$(of_minor "$old" "$1")" "$1" "$5" "$6") || fail "the package repository of 1.$1 cannot be read"
}
