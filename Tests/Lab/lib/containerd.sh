# shellcheck shell=bash
# Later releases of containerd, for upgrades of the container runtime: the packages of Debian 13 and of Debian unstable.

ensure_containerd_releases() {
    local suite
    [[ ! -d $LAB_CACHE/containerd ]] || return 0
    take_lock
    begin_download
    for suite in trixie unstable; do download_debian_packages "$suite" "$LAB_DOWNLOAD/debs" containerd; done
    repository_index "$LAB_DOWNLOAD" >"$LAB_DOWNLOAD/Packages"
    chmod -R a+rX "$LAB_DOWNLOAD" # they are served by www-data
    finish_download "$LAB_CACHE/containerd"
}

# lb1 serves them beside Kubernetes' packages, and every node gets that repository. Prints their versions, the oldest first.
command_containerd() {
    local repository=$LAB_CACHE/containerd deb host
    ensure_containerd_releases
    tar -C "$LAB_CACHE" -c containerd | command_exec lb1 tar -C "$LAB_PACKAGES" -x
    for host in "${LAB_MASTERS[@]}" "${LAB_WORKERS[@]}"; do
        command_exec "$host" sh -c 'echo "deb [trusted=yes] http://packages.lab/containerd/ /" >/etc/apt/sources.list.d/containerd.list'
    done
    for deb in "$repository"/debs/*.deb; do dpkg-deb --field "$deb" Version; done | grep -o '^[0-9.]*' | sort -V
}
