# Defines `patches [OPTION…]`, which reads the repositories and prints `NAME VERSION` of each wanted update.
#
# A repository that cannot be read is an error: old lists would call a host patched that is not.
. Packages/package-manager.sh
export LC_ALL=C
runtimes='containerd([.]io)?|runc|crun|cri-o'
patches() {
    case $pm in
    apt-get)
        said=$(apt-get "$@" -qq -o APT::Update::Error-Mode=any update 2>&1) ||
            fail "apt-get update: $(printf '%s\n' "$said" | grep -m 1 '^E:')"
        all=$(apt-get "$@" -s --with-new-pkgs upgrade) || exit 1
        all=$(printf '%s\n' "$all" | awk -v runtimes="^($runtimes)\$" '
            { is_update = $1 == "Inst" && $3 ~ /^\[/; is_for_security = tolower($0) ~ /[(].*-security/ }
            is_update && (is_for_security || $2 ~ runtimes) { print $2, substr($4, 2) }')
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
        case $name in '' | kubeadm | kubelet | kubectl) ;; *) is_held "$name" || echo "$name $version" ;; esac
    done
}
