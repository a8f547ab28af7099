# Where a host has the cluster's own binaries. `find_etcd_installation` comes first.
#
# `locate KIT` sets `version`, and either `tree`, the root of the file system that has the binaries, or `image`, which has them.
# No binary from a container is run here: its version is the tag in the manifest, and the admin machine tests it in isolation.
# Reads: component etcd_arguments etcd_form etcd_source flags_of_pod found_etcd kubernetes program_file resolved_path
# Sets: etcd_pid folders image tree version
. Basics/file-reading.sh
. Components/Etcd/etcd-process.sh
. Access/Kubernetes/control-plane-processes.sh
. Access/Kubernetes/image-tree.sh
. Access/Kubernetes/yaml-values.sh

# TEXT: sets `version` to its first three numbers with dots between them.
first_version() {
    local rest number patch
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
    local tagged
    image=$(image_of "$1")
    tagged=${image%@*}
    case ${tagged##*/} in *:*) first_version "${tagged##*:}" ;; *) version= ;; esac
}

locate_installed() {
    local program
    resolve_path "$1" && program=$resolved_path && [ -x "$program" ] || return 1
    shift
    tree=/
    folders=${program%/*}
    first_version "$(GOMAXPROCS=1 timeout 10 "$program" "$@" 2>/dev/null)"
}

# Sets `etcd_pid`, from the discovery if the batch has it.
find_running_etcd() {
    pick "${found_etcd-}" etcd_pid=
    etcd_pid=${picked:-$(print_etcd_pid 2>/dev/null)} && [ -n "$etcd_pid" ]
}

locate_etcd() {
    local unit_program
    unit_program=${etcd_arguments%%"$eol"*}
    if [ "$etcd_form" = static-pod ]; then
        read_image "$etcd_source"
        if find_running_etcd && is_installed_etcd; then tree=/proc/$etcd_pid/root; else has_image; fi
    elif [ "${unit_program##*/}" = etcd ]; then
        locate_installed "$unit_program" --version
    else
        # A unit that starts a container: Kubespray copies the binaries out of it.
        [ "$etcd_form" = unit ] && locate_installed "$(command -v etcd)" --version
    fi
}

# Any pod can have the name of an API server, but only one process has its port.
locate_api_server() {
    local listeners pid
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
