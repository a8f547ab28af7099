# Where a host has the cluster's own binaries. $1 is empty, and $2 the folder of kubernetes.
#
# `locate KIT` sets `version`, and either `tree`, the root of the file system that has the binaries, or `image`, which has them.
# No binary from a container is run here: its version is the tag in the manifest, and the admin machine tests it in isolation.
# shellcheck disable=SC2154 # etcd-access.sh sets `kubernetes`, `form`, `source` and `args`
# shellcheck disable=SC2034 # sets variables for the scripts that include it
. Basics/file-reading.sh
. Components/Etcd/etcd-access.sh
. Access/Kubernetes/control-plane-processes.sh
. Access/Kubernetes/image-tree.sh
unit_program=${args%%"$eol"*}

# TEXT: sets `version` to its first three numbers with dots between them.
first_version() {
    version=
    rest=$1
    while [ -n "$rest" ]; do
        rest=${rest#"${rest%%[0-9]*}"}
        number=${rest%%[!0-9.]*}
        rest=${rest#"$number"}
        case $number in *..*) number=${number%%..*} ;; esac
        case $number in *.*.[0-9]*) ;; *) continue ;; esac
        patch=${number#*.*.}
        version=${number%"$patch"}${patch%%.*}
        return 0
    done
}

read_image() {
    read_images "$1"
    image_of "$1"
    image=$unquoted
    tagged=${image%@*}
    case ${tagged##*/} in *:*) first_version "${tagged##*:}" ;; *) version= ;; esac
}

locate_installed() {
    resolve_path "$1" && program=$resolved_path && [ -x "$program" ] || return 1
    shift
    tree=/
    folders=${program%/*}
    first_version "$(GOMAXPROCS=1 timeout 10 "$program" "$@" 2>/dev/null)"
}

# Sets `pid`, from the discovery if the batch has it.
find_running_etcd() {
    pick "${found_etcd-}" pid=
    pid=${picked:-$(process 2>/dev/null)} && [ -n "$pid" ]
}

locate_etcd() {
    if [ "$form" = static-pod ]; then
        read_image "$source"
        if find_running_etcd && is_installed_etcd; then tree=/proc/$pid/root; else has_image; fi
    elif [ "${unit_program##*/}" = etcd ]; then
        locate_installed "$unit_program" --version
    else
        # A unit that starts a container: Kubespray copies the binaries out of it.
        [ "$form" = unit ] && locate_installed "$(command -v etcd)" --version
    fi
}

# Any pod can have the name of an API server, but only one process has its port.
locate_api_server() {
    read_image "$kubernetes/manifests/kube-apiserver.yaml"
    read_flags "$kubernetes/manifests/kube-apiserver.yaml"
    pick "$flags_of_pod" --secure-port=
    listeners=$(ss -Hltnp "sport = :${picked:-6443}" 2>/dev/null)
    while [ "$listeners" != "${listeners#*pid=}" ]; do
        listeners=${listeners#*pid=}
        pid=${listeners%%[!0-9]*}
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
    kubectl) [ -f "$kubernetes/manifests/kube-apiserver.yaml" ] && find_program kubectl &&
        locate_installed "$program_file" version --client ;;
    esac && [ -n "$version" ]
}

# etcdctl restores up to 3.5. Kubernetes' images had no etcdutl for long, also those of the first 3.6 releases.
needs_etcdutl() { case $version in 3.[0-5].*) return 1 ;; esac; }
