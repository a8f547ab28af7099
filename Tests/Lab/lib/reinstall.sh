# shellcheck shell=bash
# `lab reinstall [--bare] [--kind KIND] HOST…`: the host loses its power and its disk, and boots bare, with its old SSH host keys.
#
# It keeps what a host inside a container needs to run containers: containerd with the lab's configuration, and routes to the other
# nodes' pods. A node also has the key of the lab's package mirror, which plain HTTP could not deliver.
# An etcd host gets its unit and its certificates again; with --bare, it becomes as bare as a node. Hosts of other kinds: kinds.sh.

command_reinstall() {
    local name is_bare=no kind=""
    if [[ ${1-} == --bare ]]; then is_bare=yes && shift; fi
    if [[ ${1-} == --kind ]]; then known_kind "${2-}" && kind=$2 is_bare=yes && shift 2; fi
    for name; do
        known_host "$name"
        [[ -z $kind || $name != "$LAB_REPOSITORY" ]] ||
            fail "$name serves the packages, and cannot be of another kind" "lab reinstall --kind $kind" "take lb2"
    done
    take_lock
    [[ -z $kind ]] || ensure_kind "$kind"
    if has_rpms "$kind"; then
        ensure_rpms
        serve_rpms
    fi
    for name; do [[ $is_bare == no || ${LAB_ROLE[$name]} != etcd ]] || : >"$(host_dir "$name")/bare"; done
    for name; do set_kind "$name" "$kind"; done
    on_hosts wipe_host "$@"
    start_hosts
    wait_for_ssh
}

set_kind() { # NAME KIND
    local dir
    dir=$(host_dir "$1")
    rm -f "$dir"/{kind,lower}
    [[ -n $2 ]] || return 0
    printf '%s\n' "$2" >"$dir/kind"
    kind_path "$2" >"$dir/lower"
}

wipe_host() { # NAME
    local dir root key=etc/apt/keyrings/kubernetes-apt-keyring.gpg
    dir=$(host_dir "$1") root=$dir/root
    kill_host "$1"
    cp -a "$root"/etc/ssh/ssh_host_* "$dir/"
    umount -l "$root"
    rm -rf --one-file-system "$dir"/{upper,work,etcd,containerd,kubelet}
    prepare_host "$1"
    mv "$dir"/ssh_host_* "$root/etc/ssh/"
    [[ -z $(kind_of "$1") ]] || return 0
    if [[ ${LAB_ROLE[$1]} == loadbalancer ]]; then
        rm -r "$root"/etc/haproxy/conf.d/* "$root"/etc/keepalived/*
    fi
    runs_containers "$1" || return 0
    rm -rf "$root"/etc/kubernetes/{pki,ssl,enc,audit} "$root"/etc/cni/net.d/* "$root"/etc/{sysctl.d,modules-load.d}/k8s.conf \
        "$root/etc/systemd/system/multi-user.target.wants/kubelet.service"
    remove_packages "$root"
    forget_packaged_kubelet "$root"
    cp "$(cat "$LAB_STATE/lower")/$key" "$root/$key"
}
