# Access to a node's container runtime: with crictl if it is installed, else with containerd's own ctr.
#
# kubeadm's packages no longer bring crictl. CRI-O and cri-dockerd have no other client, so plans refuse them without it.
# Defines `runtime_answers`, `list_images`, `pull_image IMAGE`, `mount_image IMAGE FOLDER`, `unmount_image FOLDER` and `stop_pods`.
# Sets: config_file of_daemon snapshotter
. Basics/lines.sh
has_crictl() { command -v crictl >/dev/null 2>&1; }
pods_ctr() { ctr --namespace k8s.io "$@"; }

runtime_answers() {
    if has_crictl; then
        crictl info >/dev/null 2>&1
    else
        # containerd also runs when its CRI plugin is disabled, or has failed to load.
        timeout 10 ctr plugins list 2>/dev/null | grep -Eq '^io\.containerd\.grpc\.v1 +cri .* ok *$'
    fi
}

list_images() {
    if has_crictl; then
        crictl images | awk 'NR > 1 { print $1 ":" $2 }'
    else
        pods_ctr images list --quiet
    fi
}

# Says why on standard error if it fails.
pull_image() {
    if has_crictl; then
        crictl inspecti -q "$1" >/dev/null 2>&1 || crictl pull "$1" >/dev/null
    else
        pull_with_ctr "$(full_image_name "$1")"
    fi
}

# ctr knows no default registry and no default tag.
full_image_name() {
    local full_name
    full_name=$1
    case ${full_name%%/*} in
    "$full_name") full_name=docker.io/library/$full_name ;;
    *.* | *:* | localhost) ;;
    *) full_name=docker.io/$full_name ;;
    esac
    case ${full_name##*/} in *:*) ;; *) full_name=$full_name:latest ;; esac
    printf '%s\n' "$full_name"
}

containerd_setting() { sed -n "s/^ *$1 = [\"']\([^\"':]\{1,\}\).*/\1/p" | head -n 1; }
# FILE: sets `of_daemon` to the lines of the daemon's `cmdline` or `environ`.
read_daemon() {
    of_daemon=$(systemctl show --property=MainPID --value containerd 2>/dev/null) || :
    of_daemon=$(tr '\0' '\n' 2>/dev/null <"/proc/${of_daemon:-0}/$1") || :
}
# WORD…: sets `config_file` to the value of the last `--config`.
find_config_flag() {
    config_file=
    while [ $# != 0 ]; do
        case $1 in
        -c | -config | --config) config_file=${2-} ;;
        -c=* | -config=* | --config=*) config_file=${1#*=} ;;
        esac
        shift
    done
}
# The unit may name another file than the default one.
containerd_configuration() {
    read_daemon cmdline
    with_lines "$of_daemon" find_config_flag
    containerd ${config_file:+"--config=$config_file"} config dump 2>/dev/null
}
# LINE…: prints the first folder of the `config_path` of CRI's registries; fails if it has none.
print_config_path() {
    local is_of_registries line folder
    is_of_registries=
    for line; do
        case $line in *cri*.registry\]*) is_of_registries=yes; continue ;; esac
        case $is_of_registries:$line in yes:*config_path*) is_of_registries= ;; *) continue ;; esac
        folder=${line#*config_path = [\"\']}
        folder=${folder%%[:\"\']*}
        [ -z "$folder" ] || { printf '%s\n' "$folder"; return 0; }
    done
    return 1
}
# These two read `configured`, the output of `containerd_configuration`.
has_inline_registries() { case $configured in *registry.mirrors.* | *registry.configs.*) ;; *) return 1 ;; esac; }
registries_folder() {
    with_lines "$configured" print_config_path && return
    # From 2.2 on, containerd has this default, but sets it only when it starts (containerd#12617).
    containerd --version 2>/dev/null | awk '{ sub(/^v/, "", $3); split($3, part, ".") }
        part[1] * 1000 + part[2] >= 2002 { print "/etc/containerd/certs.d"; exit }'
}
# ctr downloads in its own process, so it needs the proxy that the daemon was given.
use_proxy_of_daemon() {
    read_daemon environ
    with_lines "$of_daemon" export_proxies
}
export_proxies() {
    local variable
    for variable; do
        case ${variable%%=*} in
        [Hh][Tt][Tt][Pp]_[Pp][Rr][Oo][Xx][Yy] | [Hh][Tt][Tt][Pp][Ss]_[Pp][Rr][Oo][Xx][Yy] | [Nn][Oo]_[Pp][Rr][Oo][Xx][Yy])
            export "${variable?}" ;;
        esac
    done
}

# Mounts read-only. This works only with containerd, because CRI has no such call.
mount_image() {
    snapshotter=$(containerd_configuration | containerd_setting snapshotter)
    pods_ctr images mount ${snapshotter:+"--snapshotter=$snapshotter"} "$(full_image_name "$1")" "$2" >/dev/null
}
unmount_image() { pods_ctr images unmount --rm ${snapshotter:+"--snapshotter=$snapshotter"} "$1" >/dev/null; }

# ctr does not read what is configured for CRI, so it is given the same snapshotter and the same folder of registries.
pull_with_ctr() (
    wanted=$1
    ! list_images | grep -qxF -- "$wanted" || exit 0
    configured=$(containerd_configuration) || { echo 'containerd does not show its configuration' >&2; exit 1; }
    # Mirrors and credentials in that file itself cannot be passed on; the kubelet will pull through them.
    ! has_inline_registries || exit 0
    snapshotter=$(printf '%s\n' "$configured" | containerd_setting snapshotter)
    folder=$(registries_folder)
    set -- ${snapshotter:+"--snapshotter=$snapshotter"} ${folder:+"--hosts-dir=$folder"}
    use_proxy_of_daemon
    # From 2.0 on, ctr leaves the pull to the daemon unless it gets --local.
    ! ctr images pull --help | grep -q -- --local || set -- "$@" --local
    pods_ctr images pull "$@" "$wanted" >/dev/null
)

# Succeeds when no container of Kubernetes runs any more. After ctr, a later kubelet removes their records, as after a reboot.
stop_pods() {
    local left task
    if has_crictl; then
        timeout 120 crictl -t 60s rmp -fa >/dev/null 2>&1
        left=$(crictl pods -q --state ready) || return 1
    else
        left=$(pods_ctr --timeout 20s tasks list --quiet) || return 1
        for task in $left; do
            pods_ctr --timeout 20s tasks kill --all --signal KILL "$task" 2>/dev/null
        done
    fi
    [ -z "$left" ]
}
