# shellcheck shell=bash
# `lab reinstall HOST…`: the host loses its power and its disk, and boots bare, with its old SSH host keys.
#
# It keeps what a host inside a container needs to run containers: containerd with the lab's configuration, and routes to the other
# nodes' pods. A node also has the key of the lab's package mirror, which plain HTTP could not deliver.

command_reinstall() {
    local name
    for name; do known_host "$name"; done
    take_lock
    on_hosts wipe_host "$@"
    start_hosts
    wait_for_ssh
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
    [[ ${LAB_ROLE[$1]} != etcd ]] || return 0
    if [[ ${LAB_ROLE[$1]} == loadbalancer ]]; then
        rm -r "$root"/etc/haproxy/conf.d/* "$root"/etc/keepalived/*
        return
    fi
    rm -rf "$root"/etc/kubernetes/{pki,enc,audit} "$root"/etc/cni/net.d/* "$root"/etc/{sysctl.d,modules-load.d}/k8s.conf \
        "$root/etc/systemd/system/multi-user.target.wants/kubelet.service"
    remove_packages "$root"
    cp "$(cat "$LAB_STATE/lower")/$key" "$root/$key"
}
