# Read-only: sets `pm` to the host's package manager, or to nothing. Defines `installed NAME`, which prints its version, and the tests
# `is_known NAME`, `is_at NAME VERSION` and `is_held NAME`. For dnf: `is_dnf5`, and `all`, the option that lifts excludes.
# With `--cacheonly`, dnf needs the option `lenient`: else one repository without a cache hides what all others have.
# shellcheck disable=SC2034 # the including script uses `all` and `lenient`
# shellcheck disable=SC2154 # lines.sh sets `eol`
. Basics/lines.sh
pm=; for p in apt-get dnf zypper; do if command -v "$p" >/dev/null 2>&1; then pm=$p; break; fi; done
# zypper reads the login for its proxy from root's .curlrc.
[ "$pm" != zypper ] || HOME=${ROLLBOOK_LOGIN_HOME:-$HOME}
is_dnf5() { case $(readlink -f "$(command -v dnf)") in */dnf5) ;; *) return 1 ;; esac; }
all=--disableexcludes=all
lenient='--setopt=*.skip_if_unavailable=true'
if [ "$pm" = dnf ] && is_dnf5; then all='--setopt=disable_excludes=*'; fi
# NAME OPTION…: what dnf's repositories have of a package, whatever excludes and version locks say.
dnf_versions() (
    name=$1
    shift
    listed=$(dnf -q "$all" repoquery "$@" --qf '%{version}-%{release}\n' "$name") || exit 1
    printf '%s\n' "$listed" | sed '/^$/d' | sort -rV
)
# NAME…: sets `dpkg_states` to a line `NAME WANT STATUS VERSION` for each of them, and for each architecture.
query_dpkg() { dpkg_states=$(dpkg-query -W -f '${Package} ${db:Status-Want} ${db:Status-Status} ${Version}\n' "$@" 2>/dev/null) || :; }
# NAME…: asks about all of them at once, and never again. This is only for a script that changes no package.
names_read=
read_packages() {
    [ "$pm" = apt-get ] || return 0
    query_dpkg "$@"
    names_read=" $* "
    states_read=$dpkg_states
}
# NAME: sets `dpkg_states`.
ask_dpkg() {
    case $names_read in *" $1 "*) dpkg_states=; with_lines "$states_read" keep_states_of "$1" ;; *) query_dpkg "$1" ;; esac
}
keep_states_of() {
    for dpkg_state; do
        case $dpkg_state in "$1 "*) dpkg_states=$dpkg_states$dpkg_state$eol ;; esac
    done
}
note_installed() {
    for dpkg_state; do
        case $dpkg_state in *' installed '*) installed_version=${installed_version:+$installed_version$eol}${dpkg_state##* } ;; esac
    done
}
has_files() {
    for dpkg_state; do
        case $dpkg_state in *' not-installed '* | *' config-files '*) ;; *) return 0 ;; esac
    done
    return 1
}
# NAME: sets `installed_version`.
find_installed() {
    installed_version=
    case $pm in
    apt-get) ask_dpkg "$1"; with_lines "$dpkg_states" note_installed ;;
    *) installed_version=$(rpm -q --qf '%{VERSION}-%{RELEASE}\n' "$1" 2>/dev/null | grep '^[0-9]') ;;
    esac
}
installed() { find_installed "$1" && print_lines "$installed_version" ''; }
is_known() {
    case $pm in
    apt-get) ask_dpkg "$1"; with_lines "$dpkg_states" has_files ;;
    *) rpm -q "$1" >/dev/null 2>&1 ;;
    esac
}
is_at() { case $(installed "$1") in "$2" | "$2"-*) return 0 ;; esac; return 1; }
is_held() {
    case $pm in
    apt-get) ask_dpkg "$1"; case $dpkg_states in *' hold '*) ;; *) return 1 ;; esac ;;
    dnf) { grep -hv '^ *[#!]' "/etc/dnf/plugins/versionlock.list"
        sed -n 's/^name *= *"\(.*\)"/\1/p' "/etc/dnf/versionlock.toml"; } 2>/dev/null | sed 's/^[0-9]*://' |
        grep -Eq "^$1(-[0-9].*)?\$" ;;
    zypper) sed -n 's/^solvable_name:[[:space:]]*//p' "/etc/zypp/locks" 2>/dev/null | grep -qx "$1" ;;
    esac
}
