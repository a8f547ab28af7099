# Where a host has the cluster's own programs. $1 is empty, and $2 the folder of kubernetes.
#
# `locate KIT` sets `version`, and either `tree`, the root of the file system that has the programs, or `image`, which has them.
# No program of a container is run here: its version is the tag in the manifest, and the controller tries it in isolation.
# shellcheck disable=SC2154 # etcd-access.sh sets `kubernetes`, `form`, `source` and `args`
# shellcheck disable=SC2034 # sets variables for the scripts that include it
. Etcd/etcd-access.sh
. Kubernetes/control-plane-processes.sh
. Node/runtime-client.sh
unit_program=$(printf '%s\n' "$args" | head -n 1)

first_version() { grep -Eo '[0-9]+\.[0-9]+\.[0-9]+' | head -n 1; }

read_image() {
    image=$(sed -n "s/^[ -]*image: *[\"']*\([^\"' ]*\).*/\1/p" "$1" 2>/dev/null | head -n 1)
    version=$(printf '%s\n' "${image%@*}" | sed -n 's/.*:\([^:/]*\)$/\1/p' | first_version)
}

has_image() { pods_ctr --timeout 10s images list --quiet 2>/dev/null | grep -qxF -- "$(full_image_name "$image")"; }

locate_installed() {
    program=$(readlink -f -- "$1") && [ -x "$program" ] || return 1
    shift
    tree=/
    folders=${program%/*}
    version=$(timeout 10 "$program" "$@" 2>/dev/null | first_version)
}

locate_etcd() {
    if [ "$form" = static-pod ]; then
        read_image "$source"
        if pid=$(process 2>/dev/null) && is_installed_etcd; then tree=/proc/$pid/root; else has_image; fi
    elif [ "${unit_program##*/}" = etcd ]; then
        locate_installed "$unit_program" --version
    else
        # A unit that starts a container: Kubespray copies the programs out of it.
        [ "$form" = unit ] && locate_installed "$(command -v etcd)" --version
    fi
}

# Any pod can have the name of an API server, but only one process has its port.
locate_api_server() {
    read_image "$kubernetes/manifests/kube-apiserver.yaml"
    port=$(api_server_flag secure-port)
    for pid in $(ss -Hltnp "sport = :${port:-6443}" 2>/dev/null | grep -o 'pid=[0-9]*' | cut -d= -f2); do
        is_component "/proc/$pid" && [ "$component" = kube-apiserver ] || continue
        tree=/proc/$pid/root
        return 0
    done
    [ -n "$image" ] && has_image
}

locate() {
    tree=
    image=
    version=
    folders=
    case $1 in
    etcd) locate_etcd ;;
    kube-apiserver) locate_api_server ;;
    kubectl) [ -f "$kubernetes/manifests/kube-apiserver.yaml" ] && locate_installed "$(command -v kubectl)" version --client ;;
    esac && [ -n "$version" ]
}

# Sets `tree` if the programs are in an image only. That is mounted read-only until the shell ends.
open_tree() {
    [ -z "$tree" ] || return 0
    tree=$(mktemp -d /run/rollbook-image.XXXXXX) || return 1
    trap 'unmount_image "$tree"; rmdir "$tree"' EXIT
    trap 'exit 1' HUP INT PIPE TERM
    mount_image "$image" "$tree"
}

# Prints the first of these folders of the tree that has the file $1. A link out of its folder could lead to a file of the host.
folder_of() {
    wanted=$1
    shift
    for folder; do
        [ -f "$folder/$wanted" ] || continue
        case $(readlink -- "$folder/$wanted") in */*) continue ;; esac
        printf '%s' "$folder"
        return 0
    done
    return 1
}
program_folder() { folder_of "$1" ${folders:+"$folders"} "$tree/usr/local/bin" "$tree/usr/bin" "$tree/bin"; }

# etcdctl restores up to 3.5. Kubernetes' images had no etcdutl for long, also those of the first 3.6 releases.
needs_etcdutl() { case $version in 3.[0-5].*) return 1 ;; esac; }
