# Read-only: finds kubeadm, the kubelet and kubectl on a node that has them as plain files, and not from packages.
#
#   find_plain_kubelet      follows `find_package_manager`, and sets `plain_kubelet`; to nothing on a node with packages
#   binary_path NAME        prints the file on such a node
#   version_on_node NAME    prints the version of that file, or else that of the package
# Reads: kubelet_program package_manager
# Sets: plain_kubelet
. Basics/time-limit.sh
. Basics/file-reading.sh
. Access/Kubernetes/kubelet-unit.sh
. Access/Packages/package-queries.sh

is_owned() {
    local spelling
    # dpkg knows a file by the path in its package, which can be below /bin instead of /usr/bin.
    for spelling in "$1" "$(readlink -f -- "$1")" "${1#/usr}"; do
        [ "$spelling" -ef "$1" ] || continue
        case $package_manager in apt-get) dpkg-query -S "$spelling" ;; *) rpm -qf "$spelling" ;; esac >/dev/null 2>&1 && return 0
    done
    return 1
}
# A wrapper script is the operator's, and must not be replaced.
is_plain_binary() { is_elf "$1" && ! is_owned "$1"; }
# NAME FILE
version_of_binary() {
    case $1 in
    kubeadm) limited 20 "$2" version -o short ;;
    kubelet) limited 20 "$2" --version ;;
    kubectl) limited 20 "$2" version --client ;;
    esac 2>/dev/null | grep -Eo '[0-9]+\.[0-9]+\.[0-9]+' | head -n 1
}

find_plain_kubelet() {
    plain_kubelet=
    is_known kubelet || { find_kubelet_program; plain_kubelet=$kubelet_program; }
    [ "${plain_kubelet##*/}" = kubelet ] && is_plain_binary "$plain_kubelet" || plain_kubelet=
}
binary_path() (
    [ -n "$plain_kubelet" ] || exit 1
    case $1 in
    kubelet) echo "$plain_kubelet" ;;
    kubeadm | kubectl) file=$(command -v "$1") && is_plain_binary "$file" && echo "$file" ;;
    *) exit 1 ;;
    esac
)
version_on_node() {
    local file
    if [ -z "$plain_kubelet" ]; then
        installed_version "$1"
    else
        file=$(binary_path "$1") && version_of_binary "$1" "$file"
    fi
}
