# shellcheck shell=bash
# The rpm repositories of the hosts like RHEL, which lb1 serves: Kubernetes as on pkgs.k8s.io, and `os` with containerd.io, HAProxy
# and keepalived. packages/make-rpms makes them with the rpm of those hosts.

rpms_path() {
    printf '%s/rpms.%s\n' "$LAB_CACHE" "$({ kind_path rhel && package_sources && cat "$LAB_HOME/packages/make-rpms"; } | sha256sum | cut -c1-12)"
}

ensure_rpms() {
    local rpms root=$LAB_CACHE/rpms.building version name
    rpms=$(rpms_path)
    [[ ! -d $rpms ]] || return 0
    discard_tree "$LAB_CACHE"/rpms.*
    cp -a "$(kind_path rhel)" "$root"
    for version in "${KUBERNETES_VERSIONS[@]}"; do
        for name in kubeadm kubelet kubectl; do program "$name" "$version" "$root/programs/$version/$name"; done
    done
    cp "$LAB_HOME"/{packages/kubelet.service,host/kubernetes/etc/systemd/system/kubelet.service.d/10-kubeadm.conf} "$root/programs/"
    phase "rpm repositories" run_in_root "$root" "$LAB_HOME/packages/make-rpms" "${KUBERNETES_VERSIONS[@]}"
    chmod -R a+rX "$root/rpms" # they are served by www-data
    sync -f "$root/rpms"
    mv -T "$root/rpms" "$rpms"
    discard_tree "$root"
}

serve_rpms() { tar -C "$(rpms_path)" -c . | enter_host "$LAB_REPOSITORY" tar -C "$LAB_PACKAGES" -x; }
