# shellcheck shell=bash
# `lab up --kubernetes`: a cluster that the real kubeadm makes of the lab's hosts. From the releases (lib/releases.sh)
# come the packages (lib/packages.sh) and, here, the images, which nodes pull from http://packages.lab/v2/: to be read,
# a registry is files.

build_images() { # ROOT
    local root=$1 registry=$1$LAB_PACKAGES/v2 version name tag work
    work=$(mktemp -d -p "$LAB_CACHE")
    mkdir -p "$work"/{busybox/bin,workload/usr/bin}
    for name in $(chroot "$root" /bin/busybox --list); do ln -s busybox "$work/busybox/bin/$name"; done
    install -m 0755 "$root/bin/busybox" "$work/busybox/bin/busybox" # which is in its list, too
    cp -a "$work/busybox/." "$root$LAB_IMAGE"/lib* "$work/workload/"
    # Calico's controllers have this name, and its first 15 letters are those of kube-controller-manager.
    install -m 0755 "$root/bin/sleep" "$work/workload/usr/bin/kube-controllers"
    image "$registry/workload" 1.0 "$work/workload"
    for version in $(component_versions etcd); do
        cp -a "$root$LAB_IMAGE/." "$work/etcd/"
        install -m 0755 "$(component_path etcd "$version")"/{etcd,etcdctl,etcdutl} "$work/etcd/usr/local/bin/"
        image "$registry/etcd" "$(component_tag etcd "$version")" "$work/etcd"
    done
    for version in "${KUBERNETES_VERSIONS[@]}"; do
        while IFS=: read -r name tag; do
            name=${name#*/}
            [[ ! -e $registry/$name/manifests/$tag ]] || continue
            case $name in
            kube-apiserver | kube-controller-manager | kube-scheduler)
                install -D -m 0755 "$LAB_KUBERNETES/v$version/$name" "$work/$name/usr/local/bin/$name"
                cp -a "$root$LAB_IMAGE"/lib* "$work/$name/" # distributions build programs that need the loader
                image "$registry/$name" "$tag" "$work/$name"
                ;;
            etcd) ;; # made above, under the tags of what is at hand
            # pause, which kubeadm's health check runs with -v and expects to end. CoreDNS and kube-proxy are pulled, never run.
            *) image "$registry/$name" "$tag" "$work/busybox" '"/bin/sh", "-c", "[ $0 = -v ] || exec sleep 2147483647"' ;;
            esac
        done < <("$LAB_KUBERNETES/v$version/kubeadm" config images list --kubernetes-version "v$version")
    done
    rm -rf "$work"
    # The server of the packages tells a file's type by what follows its last dot.
    find "$registry" -path '*/manifests/*.*' -printf '%f\n' | sed 's/.*\.//' | sort -u |
        paste -sd' ' | sed 's|^|application/vnd.docker.distribution.manifest.v2+json |' >"$root$LAB_PACKAGES/mime.types"
}

image() { # REPOSITORY TAG TREE [ENTRYPOINT]
    local layer config form=application/vnd.docker
    mkdir -p "$1"/{blobs,manifests}
    tar --sort=name --mtime=@0 --owner=0 --group=0 --numeric-owner -cf "$1/new" -C "$3" .
    layer=$(keep_blob "$1" "$form.image.rootfs.diff.tar")
    printf '{"architecture": "%s", "os": "linux", "config": {"Entrypoint": [%s], "Env": ["PATH=/usr/local/bin:/usr/bin:/bin"]}, "rootfs": {"type": "layers", "diff_ids": ["%s"]}}' \
        "$(dpkg --print-architecture)" "${4-}" "$(grep -o 'sha256:[0-9a-f]*' <<<"$layer")" >"$1/new"
    config=$(keep_blob "$1" "$form.container.image.v1+json")
    printf '{"schemaVersion": 2, "mediaType": "%s.distribution.manifest.v2+json", "config": %s, "layers": [%s]}' "$form" "$config" "$layer" >"$1/manifests/$2"
    ln -f "$1/manifests/$2" "$1/manifests/sha256:$(sha256sum <"$1/manifests/$2" | cut -d' ' -f1)"
}

keep_blob() { # REPOSITORY TYPE: its file `new` under its digest; prints the descriptor
    local digest
    digest=sha256:$(sha256sum <"$1/new" | cut -d' ' -f1)
    printf '{"mediaType": "%s", "size": %d, "digest": "%s"}' "$2" "$(stat -c %s "$1/new")" "$digest"
    mv "$1/new" "$1/blobs/$digest"
}

prepare_kubernetes_node() { # NAME ROOT
    local name=$1 root=$2 kernel
    kernel=$(uname -r)
    install_tree node "$name" "$root" etc/default etc/modules-load.d etc/sysctl.d etc/systemd
    install_tree kubernetes "$name" "$root"
    mkdir -p "$root/lib/modules/$kernel"
    printf 'kernel/fs/overlayfs/overlay.ko\nkernel/net/bridge/br_netfilter.ko\n' >"$root/lib/modules/$kernel/modules.builtin"
    : >"$root/etc/resolv.conf" # nobody answers: fail at once
    enable_units "$root" lab-containers containerd kubelet
    [[ ${LAB_ROLE[$name]} == master ]] || return 0
    install_tree master "$name" "$root" etc/kubernetes/audit etc/kubernetes/enc
    chmod 0700 "$root/etc/kubernetes/enc"
    mkdir -p "$root/var/log/kubernetes/audit" "$root/etc/kubernetes/pki"
    # The authorities of all masters; kubeadm makes the certificates.
    cp -a "$LAB_STATE/pki/." "$root/etc/kubernetes/pki/"
}

form_cluster() {
    local joining
    cluster_configuration | enter_host "${LAB_MASTERS[0]}" tee /run/kubeadm.yaml >/dev/null
    phase "kubeadm init on ${LAB_MASTERS[0]}" run_kubeadm "${LAB_MASTERS[0]}" init --config=/run/kubeadm.yaml --skip-phases=addon/coredns,addon/kube-proxy
    joining=$(enter_host "${LAB_MASTERS[0]}" kubeadm token create --print-join-command 2>/dev/null)
    phase "kubeadm join on the others" join_nodes "${joining#kubeadm }"
}

run_kubeadm() { # NAME ARGUMENT…
    local name=$1 log=$LAB_STATE/kubeadm-$1.log tries=1
    shift
    until enter_host "$name" kubeadm "$@" --ignore-preflight-errors=SystemVerification >>"$log" 2>&1 9>&-; do
        ((tries++ < 3)) || fail "kubeadm $1 failed on $name: $(grep ^error "$log" | tail -n1)" "$log" "lab down"
        start_over "$name" >>"$log" 2>&1 # on a busy machine something did not answer in time
    done
}

start_over() { # NAME
    enter_host "$1" kubeadm reset --force || true
    lab_kubectl delete node "$1" --ignore-not-found || true
    [[ ${LAB_ROLE[$1]} != master ]] || cp -a "$LAB_STATE/pki/." "$(host_dir "$1")/root/etc/kubernetes/pki/"
}

join_nodes() { # ARGUMENTS: masters one after another, as etcd takes them; then all workers
    local name words
    read -ra words <<<"$1"
    for name in "${LAB_MASTERS[@]:1}"; do
        run_kubeadm "$name" "${words[@]}" --control-plane --apiserver-advertise-address="${LAB_ADDRESS[$name]}"
    done
    on_hosts join_worker "${LAB_WORKERS[@]}"
}

join_worker() { run_kubeadm "$1" "${words[@]}"; } # NAME; the words are those of join_nodes

cluster_configuration() {
    cat <<TEXT
apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
localAPIEndpoint: { advertiseAddress: ${LAB_ADDRESS[${LAB_MASTERS[0]}]} }
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: v$KUBERNETES_INSTALLED
clusterName: lab
controlPlaneEndpoint: $LAB_VIP:6443
networking: { podSubnet: 10.244.0.0/16 }
etcd: { local: { imageTag: "$(pinned_tag etcd)" } }
apiServer:
  extraArgs:
    - { name: audit-log-path, value: /var/log/kubernetes/audit/audit.log }
    - { name: audit-log-maxsize, value: "100" }
    - { name: audit-policy-file, value: /etc/kubernetes/audit/policy.yaml }
    - { name: encryption-provider-config, value: /etc/kubernetes/enc/encryption.yaml }
  extraVolumes:
    - { name: audit, hostPath: /etc/kubernetes/audit, mountPath: /etc/kubernetes/audit, readOnly: true }
    - { name: audit-log, hostPath: /var/log/kubernetes/audit, mountPath: /var/log/kubernetes/audit }
    - { name: enc, hostPath: /etc/kubernetes/enc, mountPath: /etc/kubernetes/enc, readOnly: true }
---
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
cgroupDriver: cgroupfs
failCgroupV1: false
localStorageCapacityIsolation: false
TEXT
}

wait_for_pods() { # all that are meant to run, as a test that begins expects it
    local deadline=$((SECONDS + LAB_WAIT_PODS)) pods waiting
    until pods=$(lab_kubectl get pods --all-namespaces --no-headers 2>&1) &&
        waiting=$(awk '{ split($3, ready, "/") } $4 != "Running" || ready[1] != ready[2]' <<<"$pods") && [[ -z $waiting ]]; do
        ((SECONDS < deadline)) || fail "not all pods are ready after $LAB_WAIT_PODS s" "$(tail -n5 <<<"${waiting:-$pods}")" "lab kubectl get pods -A"
        sleep 1
    done
}
