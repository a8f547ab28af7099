# shellcheck shell=bash
# The images of Kubernetes, which nodes pull from http://packages.lab/v2/: to be read, a registry is files.
# Each NAME_image function fills an empty tree from the hosts' root and the releases, and publishes it.

build_images() { # ROOT
    local root=$1 registry=$1$LAB_PACKAGES/v2 tree=$LAB_CACHE/image.building version name
    mkdir "$tree"
    workload_image
    webhook_image
    pause_images
    for version in $(component_versions etcd); do etcd_image "$version"; done
    for version in $(component_versions coredns); do coredns_image "$version"; done
    for version in $(component_versions kube-vip); do kube_vip_image "$version"; done
    for version in $(component_versions flannel); do flannel_image "$version"; done
    for version in "${KUBERNETES_VERSIONS[@]}"; do
        for name in kube-apiserver kube-controller-manager kube-scheduler; do kubernetes_image "$name" "$version"; done
        proxy_image "$version"
    done
    rmdir "$tree"
    # The server of the packages tells a file's type by what follows its last dot.
    find "$registry" -path '*/manifests/*.*' -printf '%f\n' | sed 's/.*\.//' | sort -u | paste -sd' ' |
        sed 's|^|application/vnd.docker.distribution.manifest.v2+json |' >"$root$LAB_PACKAGES/mime.types"
}

workload_image() {
    add_busybox
    add_libraries /bin/sleep
    # Calico's controllers have this name, and its first 15 letters are those of kube-controller-manager.
    install -D -m 0755 "$root/bin/sleep" "$tree/usr/bin/kube-controllers"
    publish_image workload 1.0
}

webhook_image() {
    add_libraries /usr/sbin/haproxy
    install -D -m 0755 "$root/usr/sbin/haproxy" "$tree/usr/bin/haproxy"
    publish_image webhook 1.0
}

# Those that kubeadm asks for, and the one in containerd's configuration.
pause_images() {
    local tag configuration=$LAB_HOME/host/kubernetes/etc/containerd/config.toml
    for tag in $({ default_tags pause && grep -oP 'pause:\K[0-9.]+' "$configuration"; } | sort -u); do
        add_busybox
        # kubeadm's health check runs it with -v, and expects it to end. Like the real one, it ends on SIGTERM, or a reboot would wait for it.
        publish_image pause "$tag" '"/bin/sh", "-c", "[ $0 = -v ] || { trap exit TERM; sleep 2147483647 & wait; }"'
    done
}

etcd_image() { # VERSION
    add_programs "$(component_path etcd "$1")"/{etcd,etcdctl,etcdutl}
    publish_image etcd "$(component_tag etcd "$1")"
}

coredns_image() { # VERSION
    add_programs "$(component_path coredns "$1")/coredns"
    publish_image coredns/coredns "$(component_tag coredns "$1")" '"/usr/local/bin/coredns"'
}

kube_vip_image() { # VERSION
    add_programs "$(component_path kube-vip "$1")/kube-vip"
    publish_image kube-vip/kube-vip "v$1" '"/usr/local/bin/kube-vip"'
}

flannel_image() { # VERSION
    add_busybox
    add_iptables
    add_programs "$(component_path flannel "$1")"/{flanneld,flannel}
    publish_image flannel-io/flannel "v$1"
}

kubernetes_image() { # NAME VERSION
    add_programs "$LAB_KUBERNETES/v$2/$1"
    publish_image "$1" "v$2"
}

proxy_image() { # VERSION
    add_iptables
    kubernetes_image kube-proxy "$1"
}

add_iptables() {
    local name extensions
    extensions=$(chroot "$root" find /usr/lib -path '*/xtables/*.so')
    # shellcheck disable=SC2086 # one word per file
    add_libraries /usr/sbin/{xtables-nft-multi,nft,conntrack} $extensions
    # shellcheck disable=SC2086 # the same
    add_files $extensions /etc/protocols
    install -D -m 0755 -t "$tree/usr/bin" "$root"/usr/sbin/{xtables-nft-multi,nft,conntrack}
    for name in {iptables,ip6tables}{,-save,-restore}; do ln -s xtables-nft-multi "$tree/usr/bin/$name"; done
}

add_programs() { # FILE…: of this machine
    install -D -m 0755 -t "$tree/usr/local/bin" "$@"
    add_libraries /bin/true # distributions build programs that need the C library
}

add_busybox() {
    local name
    mkdir -p "$tree/bin"
    for name in $(chroot "$root" /bin/busybox --list); do ln -s busybox "$tree/bin/$name"; done
    install -m 0755 "$root/bin/busybox" "$tree/bin/busybox" # which is in its list, too
}

add_libraries() { # FILE…: those that these files of the root need
    local libraries
    mapfile -t libraries < <(chroot "$root" ldd "$@" | grep -oP '/\S+(?= \(0x)' | sort -u)
    add_files "${libraries[@]}"
}

add_files() { # FILE…: of the root, under the same names. Links are followed there, for some are absolute
    chroot "$root" tar --create --dereference --hard-dereference --directory=/ "${@#/}" | tar --extract -C "$tree"
}

publish_image() { # NAME TAG [ENTRYPOINT]: the tree is empty afterwards
    local repository=$registry/$1 layer config digest form=application/vnd.docker
    mkdir -p "$repository"/{blobs,manifests}
    tar --sort=name --mtime=@0 --owner=0 --group=0 --numeric-owner -cf "$repository/new" -C "$tree" .
    find "$tree" -mindepth 1 -delete
    layer=$(keep_blob "$repository" "$form.image.rootfs.diff.tar")
    cat >"$repository/new" <<TEXT
{"architecture": "$(dpkg --print-architecture)", "os": "linux",
 "config": {"Entrypoint": [${3-}], "Env": ["PATH=/usr/local/bin:/usr/bin:/bin", "GOMAXPROCS=1", "GOGC=200"]},
 "rootfs": {"type": "layers", "diff_ids": ["$(grep -o 'sha256:[0-9a-f]*' <<<"$layer")"]}}
TEXT
    config=$(keep_blob "$repository" "$form.container.image.v1+json")
    printf '{"schemaVersion": 2, "mediaType": "%s.distribution.manifest.v2+json", "config": %s, "layers": [%s]}' \
        "$form" "$config" "$layer" >"$repository/manifests/$2"
    digest=sha256:$(sha256_of "$repository/manifests/$2")
    ln -f "$repository/manifests/$2" "$repository/manifests/$digest"
}

keep_blob() { # REPOSITORY TYPE: its file `new` under its digest; prints the descriptor
    local digest
    digest=sha256:$(sha256_of "$1/new")
    printf '{"mediaType": "%s", "size": %d, "digest": "%s"}' "$2" "$(stat -c %s "$1/new")" "$digest"
    mv "$1/new" "$1/blobs/$digest"
}
