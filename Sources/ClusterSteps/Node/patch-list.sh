# Defines `patches [OPTION…]`, which reads the repositories and prints `NAME VERSION` of each wanted update.
#
# A repository that cannot be read is an error: old lists would call a host patched that is not. A new major version of the container
# runtime is no patch: it may not understand its configuration. It is printed as `NAME VERSION withheld`.
. Packages/package-manager.sh
export LC_ALL=C
runtimes='containerd([.]io)?|runc|crun|cri-o'
is_runtime() { printf '%s\n' "$1" | grep -Eqx "$runtimes"; }
major() { printf '%s\n' "${1#*:}" | sed 's/[^0-9].*//'; }
version_of() { if [ "$pm" = apt-get ]; then dpkg-query -W -f '${Version}' "$1"; else rpm -q --qf '%{VERSION}' "$1"; fi; }
# NAME INSTALLED_VERSION OPTION…: an ordinary update that came after a security update hides where that came from.
has_security_update() (
    name=$1 installed=$2
    shift 2
    for offered in $(apt-cache "$@" madison "$name" | awk -F ' *[|] *' 'tolower($3) ~ /[-\/]security/ { print $2 }'); do
        if dpkg --compare-versions "$offered" gt "$installed"; then exit 0; fi
    done
    exit 1
)
patches() {
    case $pm in
    apt-get)
        said=$(apt-get "$@" -qq -o APT::Update::Error-Mode=any update 2>&1) ||
            fail "apt-get update: $(printf '%s\n' "$said" | grep -m 1 '^E:')"
        all=$(apt-get "$@" -s --with-new-pkgs upgrade) || exit 1
        all=$(printf '%s\n' "$all" | sed -En 's/^Inst ([^ ]+) \[([^]]+)\] \(([^ ]+) /\1 \2 \3 /p' |
            while read -r name installed version origins; do
                case $origins in
                *-[Ss]ecurity*) ;;
                *) is_runtime "$name" || has_security_update "$name" "$installed" "$@" || continue ;;
                esac
                echo "$name $version"
            done)
        ;;
    dnf)
        query() { dnf "$@" -q repoquery --refresh --upgrades --latest-limit 1 --qf '%{name} %{evr}\n'; }
        all=$(query "$@" --security) && more=$(query "$@") || exit 1
        all=$(
            printf '%s\n' "$all"
            printf '%s\n' "$more" | grep -E "^($runtimes) "
        )
        ;;
    *) fail 'patches are installed with apt-get or dnf only' ;;
    esac
    printf '%s\n' "$all" | sort -u | while read -r name version; do
        case $name in '' | kubeadm | kubelet | kubectl) continue ;; esac
        if is_held "$name"; then continue; fi
        if is_runtime "$name" && [ "$(major "$version")" != "$(major "$(version_of "$name")")" ]; then
            echo "$name $version withheld"
        else
            echo "$name $version"
        fi
    done
}
