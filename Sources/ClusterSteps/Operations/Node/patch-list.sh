# Defines `patches [OPTION…]`, which reads the repositories and prints `NAME VERSION` of each wanted update.
#
# A new major version of the container runtime does not count as a patch, because it may reject the old configuration. Nor does a containerd
# that skips a minor version, which is unsupported. Both are printed as `NAME VERSION withheld`.
# An update that would remove a package, or change a held one, Kubernetes or such a runtime, is printed as `NAME VERSION blocked`.
# Reads: minor package_manager
# Sets: runtimes
. Access/Packages/package-manager.sh
. Access/Packages/update-lists.sh
runtimes='containerd([.]io)?|runc|crun|cri-o'
is_runtime() { printf '%s\n' "$1" | grep -Eqx "$runtimes"; }
major() { printf '%s\n' "${1#*:}" | sed 's/[^0-9].*//'; }
minor() { printf '%s\n' "${1#*.}" | sed 's/[^0-9].*//'; }
# NAME INSTALLED_VERSION OFFERED_VERSION
is_too_far() {
    [ "$(major "$2")" = "$(major "$3")" ] || return 0
    case $1 in containerd*) [ "$(minor "$3")" -gt "$(($(minor "$2") + 1))" ] ;; *) return 1 ;; esac
}
version_of() { if [ "$package_manager" = apt-get ]; then dpkg-query -W -f '${Version}' "$1"; else rpm -q --qf '%{VERSION}' "$1"; fi; }
# NAME INSTALLED_VERSION OPTION…: an ordinary update that came after a security update hides where that came from.
has_security_update() (
    name=$1 installed=$2
    shift 2
    for offered in $(apt-cache "$@" madison "$name" | awk -F ' *[|] *' 'tolower($3) ~ /[-\/]security/ { print $2 }'); do
        if dpkg --compare-versions "$offered" gt "$installed"; then exit 0; fi
    done
    exit 1
)
# UPGRADE_OUTPUT OPTION…: `apt-get upgrade` also keeps back what `install` can do, such as a kernel that recommends a missing package.
kept_back_patches() (
    names=$(printf '%s\n' "$1" | sed -n '/^The following packages have been kept back/,/^[^ ]/s/^ //p')
    shift
    for name in $names; do
        policy=$(apt-cache "$@" policy "$name")
        installed=$(printf '%s\n' "$policy" | sed -n 's/^ *Installed: //p')
        version=$(printf '%s\n' "$policy" | sed -n 's/^ *Candidate: //p')
        if has_security_update "$name" "$installed" "$@"; then echo "$name $version"; fi
    done
)
# NAMES OPTION…: whether apt installs these together, and brings along nothing that a patch must leave alone.
can_install() (
    names=$1
    shift
    # shellcheck disable=SC2086 # the list is split into words on purpose
    steps=$(apt-get "$@" -s -y --no-remove --only-upgrade install $names 2>/dev/null) || exit 1
    printf '%s\n' "$steps" | sed -En 's/^Inst ([^ ]+) \[([^]]+)\] \(([^ ]+) .*/\1 \2 \3/p' |
        while read -r name installed version; do
            case $name in kubeadm | kubelet | kubectl) exit 1 ;; esac
            if is_runtime "$name" && is_too_far "$name" "$installed" "$version"; then exit 1; fi
        done
)
dnf_updates() { dnf -q repoquery "$@" --refresh --upgrades --latest-limit 1 --qf '%{name} %{evr}\n'; }
patches() {
    local upgrade all more wanted
    case $package_manager in
    apt-get)
        update_lists "$@"
        upgrade=$(apt-get "$@" -s --with-new-pkgs upgrade) || exit 1
        all=$(printf '%s\n' "$upgrade" | sed -En 's/^Inst ([^ ]+) \[([^]]+)\] \(([^ ]+) /\1 \2 \3 /p' |
            while read -r name installed version origins; do
                case $origins in
                *-[Ss]ecurity*) ;;
                *) is_runtime "$name" || has_security_update "$name" "$installed" "$@" || continue ;;
                esac
                echo "$name $version"
            done
            kept_back_patches "$upgrade" "$@")
        ;;
    dnf)
        all=$(dnf_updates "$@" --security) && more=$(dnf_updates "$@") || exit 1
        all=$(
            printf '%s\n' "$all"
            printf '%s\n' "$more" | grep -E "^($runtimes) "
        )
        ;;
    *) fail 'patches are installed with apt-get or dnf only' ;;
    esac
    all=$(printf '%s\n' "$all" | sort -u | while read -r name version; do
        case $name in '' | kubeadm | kubelet | kubectl) continue ;; esac
        if is_held "$name"; then continue; fi
        if is_runtime "$name" && is_too_far "$name" "$(version_of "$name")" "$version"; then
            echo "$name $version withheld"
        else
            echo "$name $version"
        fi
    done)
    [ -n "$all" ] || return 0
    wanted=$(printf '%s\n' "$all" | awk 'NF == 2 { print $1 }')
    if [ "$package_manager" != apt-get ] || [ -z "$wanted" ] || can_install "$wanted" "$@"; then
        printf '%s\n' "$all"
        return 0
    fi
    printf '%s\n' "$all" | while read -r name version mark; do
        [ -n "$mark" ] || can_install "$name" "$@" </dev/null || mark=blocked
        echo "$name $version${mark:+ $mark}"
    done
}
