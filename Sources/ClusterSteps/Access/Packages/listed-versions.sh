# Read-only: defines `listed_kubeadm_versions`, which prints the versions in the host's present package lists, without their epochs.
# Reads: captured dnf_skip_unavailable dnf_without_excludes package_manager
. Basics/time-limit.sh
. Access/Packages/package-queries.sh

# LINE…, each a version between blanks, or the same as the second column of a table.
print_versions() {
    local version
    for version; do
        version=${version#*|}
        version=${version#"${version%%[![:space:]]*}"}
        version=${version%%[[:space:]|]*}
        printf '%s\n' "${version#*:}"
    done
}
listed_kubeadm_versions() {
    local table
    case $package_manager in
    apt-get) capture 20 apt-cache madison kubeadm; table=$captured ;;
    dnf) table=$(limited 20 dnf -q --cacheonly "$dnf_skip_unavailable" "$dnf_without_excludes" list --showduplicates kubeadm 2>/dev/null |
        awk '$1 ~ /^kubeadm\./ { print $2 }') ;;
    zypper) table=$(limited 20 zypper --non-interactive --no-refresh se -s --match-exact kubeadm 2>/dev/null |
        awk -F'|' '$2 ~ /kubeadm/ && $3 ~ /package/ { print $4 }') ;;
    *) table= ;;
    esac
    with_lines "$table" print_versions
}
