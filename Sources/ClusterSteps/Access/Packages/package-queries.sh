# Read-only: sets `pm` to the host's package manager, or to nothing. Defines `installed NAME`, which prints its version, and the tests
# `is_known NAME`, `is_at NAME VERSION` and `is_held NAME`. For dnf: `is_dnf5`, and `all`, the option that lifts excludes.
# With `--cacheonly`, dnf needs the option `lenient`: else one repository without a cache hides what all others have.
# shellcheck disable=SC2034 # the including script uses `all` and `lenient`
. Basics/lines.sh
pm=; for p in apt-get dnf zypper; do if command -v "$p" >/dev/null 2>&1; then pm=$p; break; fi; done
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
installed() {
    case $pm in
    apt-get) print_lines "$(dpkg-query -W -f '${db:Status-Status} ${Version}\n' "$1" 2>/dev/null)" 'installed ' ;;
    *) rpm -q --qf '%{VERSION}-%{RELEASE}\n' "$1" 2>/dev/null | grep '^[0-9]' ;;
    esac
}
is_known() {
    case $pm in
    apt-get) case $(dpkg-query -W -f '${db:Status-Status}' "$1" 2>/dev/null) in '' | not-installed | config-files) return 1 ;; esac ;;
    *) rpm -q "$1" >/dev/null 2>&1 ;;
    esac
}
is_at() { case $(installed "$1") in "$2" | "$2"-*) return 0 ;; esac; return 1; }
is_held() {
    case $pm in
    apt-get) case $(dpkg-query -W -f '${db:Status-Want}\n' "$1" 2>/dev/null) in *hold*) ;; *) return 1 ;; esac ;;
    dnf) { grep -hv '^ *[#!]' "/etc/dnf/plugins/versionlock.list"
        sed -n 's/^name *= *"\(.*\)"/\1/p' "/etc/dnf/versionlock.toml"; } 2>/dev/null | sed 's/^[0-9]*://' |
        grep -Eq "^$1(-[0-9].*)?\$" ;;
    zypper) sed -n 's/^solvable_name:[[:space:]]*//p' "/etc/zypp/locks" 2>/dev/null | grep -qx "$1" ;;
    esac
}
