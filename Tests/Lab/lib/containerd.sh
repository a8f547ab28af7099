# shellcheck shell=bash
# Later releases of containerd, for upgrades of the container runtime: the packages of Debian 13 and of Debian unstable, and those
# in the folder of the releases.

ensure_containerd_releases() {
    local suite
    [[ ! -d $LAB_CACHE/containerd ]] || return 0
    take_lock
    begin_download
    for suite in trixie unstable; do download_debian_packages "$suite" "$LAB_DOWNLOAD/debs" containerd; done
    finish_download "$LAB_CACHE/containerd"
}

# The newest of Debian's packages, with the programs of the folder in place of its own.
package_containerd() { # VERSION REPOSITORY
    local tree=$LAB_STATE/containerd.unpacked
    rm -rf "$tree"
    dpkg-deb --raw-extract "$(printf '%s\n' "$LAB_CACHE"/containerd/debs/*.deb | sort -V | tail -n1)" "$tree"
    install -m 0755 -t "$tree/usr/bin" "$(component_path containerd "$1")"/*
    sed -i "s/^Version: .*/Version: $1-1/" "$tree/DEBIAN/control"
    rm "$tree/DEBIAN/md5sums"
    dpkg-deb --build -Znone "$tree" "$2/debs/containerd_$1-1.deb" >/dev/null
    rm -r "$tree"
}

# lb1 serves them beside Kubernetes' packages, and every node gets that repository. Prints their versions, the oldest first.
command_containerd() {
    local repository=$LAB_STATE/containerd deb host version
    ensure_containerd_releases
    rm -rf "$repository"
    cp -a "$LAB_CACHE/containerd" "$repository"
    for version in $(component_versions containerd); do package_containerd "$version" "$repository"; done
    repository_index "$repository" >"$repository/Packages"
    tar -C "$LAB_STATE" --create --mode=a+rX containerd | command_exec lb1 tar -C "$LAB_PACKAGES" -x
    for host in "${LAB_MASTERS[@]}" "${LAB_WORKERS[@]}"; do
        command_exec "$host" sh -c 'echo "deb [trusted=yes] http://packages.lab/containerd/ /" >/etc/apt/sources.list.d/containerd.list'
    done
    for deb in "$repository"/debs/*.deb; do dpkg-deb --field "$deb" Version; done | grep -o '^[0-9.]*' | sort -V
}
