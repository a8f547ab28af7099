# Read-only: asks the host's package manager about installed packages.
#
#   find_package_manager     comes first. `package_manager` is empty if the host has none that is supported
#   installed_version NAME   prints it
#   is_known NAME            whether the package has files here; there are also `is_at NAME VERSION` and `is_held NAME`
# Sets: HOME dnf_skip_unavailable dnf_without_excludes package_manager
. Basics/lines.sh
# With `--cacheonly`, dnf needs this option: else one repository without a cache hides what all others have.
dnf_skip_unavailable='--setopt=*.skip_if_unavailable=true'

find_package_manager() {
    for package_manager in apt-get dnf zypper ''; do
        ! command -v "$package_manager" >/dev/null 2>&1 || break
    done
    # zypper reads the login for its proxy from root's .curlrc.
    [ "$package_manager" != zypper ] || HOME=${ROLLBOOK_LOGIN_HOME:-$HOME}
    dnf_without_excludes=--disableexcludes=all
    if [ "$package_manager" = dnf ] && is_dnf5; then dnf_without_excludes='--setopt=disable_excludes=*'; fi
}
is_dnf5() { case $(readlink -f "$(command -v dnf)") in */dnf5) ;; *) return 1 ;; esac; }
# NAME OPTION…: what dnf's repositories have of a package, whatever excludes and version locks say.
dnf_versions() (
    name=$1
    shift
    listed=$(dnf -q "$dnf_without_excludes" repoquery "$@" --qf '%{version}-%{release}\n' "$name") || exit 1
    printf '%s\n' "$listed" | sed '/^$/d' | sort -rV
)

# NAME COMMAND…: gives the command a line `NAME WANT STATUS VERSION` for each architecture.
with_dpkg_states() {
    local dpkg_states
    dpkg_states=$(dpkg-query -W -f '${Package} ${db:Status-Want} ${db:Status-Status} ${Version}\n' "$1" 2>/dev/null)
    shift
    with_lines "$dpkg_states" "$@"
}
print_installed() {
    local state
    for state; do
        case $state in *' installed '*) printf '%s\n' "${state##* }" ;; esac
    done
}
has_files() {
    local state
    for state; do
        case $state in *' not-installed '* | *' config-files '*) ;; *) return 0 ;; esac
    done
    return 1
}
has_hold() { case $* in *' hold '*) ;; *) return 1 ;; esac; }

installed_version() {
    case $package_manager in
    apt-get) with_dpkg_states "$1" print_installed ;;
    *) rpm -q --qf '%{VERSION}-%{RELEASE}\n' "$1" 2>/dev/null | grep '^[0-9]' ;;
    esac
}
is_known() {
    case $package_manager in
    apt-get) with_dpkg_states "$1" has_files ;;
    *) rpm -q "$1" >/dev/null 2>&1 ;;
    esac
}
is_at() { case $(installed_version "$1") in "$2" | "$2"-*) ;; *) return 1 ;; esac; }
is_held() {
    case $package_manager in
    apt-get) with_dpkg_states "$1" has_hold ;;
    dnf) { grep -hv '^ *[#!]' "/etc/dnf/plugins/versionlock.list"
        sed -n 's/^name *= *"\(.*\)"/\1/p' "/etc/dnf/versionlock.toml"; } 2>/dev/null | sed 's/^[0-9]*://' |
        grep -Eq "^$1(-[0-9].*)?\$" ;;
    zypper) sed -n 's/^solvable_name:[[:space:]]*//p' "/etc/zypp/locks" 2>/dev/null | grep -qx "$1" ;;
    esac
}
