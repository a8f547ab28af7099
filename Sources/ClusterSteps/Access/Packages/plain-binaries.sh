# Read-only: finds kubeadm, the kubelet and kubectl on a node that has them as plain files, and not from packages.
#
# Include it after package-queries.sh. On such a node, `binary_path NAME` prints the file, and `installed NAME` its version.
# shellcheck disable=SC2154 # package-queries.sh sets `pm`
# shellcheck disable=SC2317 # the including script calls `installed`
. Basics/time-limit.sh
. Basics/file-reading.sh
. Access/Kubernetes/kubelet-unit.sh

is_owned() {
    # dpkg knows a file by the path in its package, which can be below /bin instead of /usr/bin.
    for spelling in "$1" "$(readlink -f -- "$1")" "${1#/usr}"; do
        [ "$spelling" -ef "$1" ] || continue
        case $pm in apt-get) dpkg-query -S "$spelling" ;; *) rpm -qf "$spelling" ;; esac >/dev/null 2>&1 && return 0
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

plain_kubelet=
is_known kubelet || { find_kubelet_program; plain_kubelet=$kubelet_program; }
[ "${plain_kubelet##*/}" = kubelet ] && is_plain_binary "$plain_kubelet" || plain_kubelet=
binary_path() (
    [ -n "$plain_kubelet" ] || exit 1
    case $1 in
    kubelet) echo "$plain_kubelet" ;;
    kubeadm | kubectl) file=$(command -v "$1") && is_plain_binary "$file" && echo "$file" ;;
    *) exit 1 ;;
    esac
)
if [ -n "$plain_kubelet" ]; then
    # shellcheck disable=SC2034 # as in package-queries.sh
    find_installed() { installed_version=$(file=$(binary_path "$1") && version_of_binary "$1" "$file"); }
fi
