# shellcheck shell=bash
# `lab up --layout NAME`: the same cluster, laid out as other people make it. README.md says what each layout has.

readonly KUBESPRAY_ETCD=/etc/ssl/etcd/ssl

is_kubespray() { [[ $LAB_LAYOUT == kubespray ]]; }

has_plain_binaries() { is_kubespray || [[ $LAB_LAYOUT == binaries ]]; }

# With kube-vip, the load balancers do not run. The other layouts keep them for the tests' clients, but Rollbook does not know them.
lists_balancers() { [[ $LAB_LAYOUT == standard || $LAB_LAYOUT == binaries ]]; }

control_plane_endpoint() {
    case $LAB_LAYOUT in
    kubespray) printf '%s:6443\n' "${LAB_ADDRESS[${LAB_MASTERS[0]}]}" ;;
    named-endpoint) printf 'k8s-api:6443\n' ;;
    *) printf '%s:6443\n' "$LAB_VIP" ;;
    esac
}

# Inside a host. With Kubespray, `pki` is an absolute link to this folder, which this machine must not follow.
certificates_folder() { if is_kubespray; then echo /etc/kubernetes/ssl; else echo /etc/kubernetes/pki; fi; }

further_api_names() {
    ! is_kubespray || printf 'localhost, 127.0.0.1, '
    lists_balancers || printf '%s' "$LAB_VIP"
}

# Before the first boot only: a host that is reinstalled later is empty.
lay_out_hosts() {
    [[ $LAB_LAYOUT != binaries ]] || on_hosts lay_out_binaries "${LAB_MASTERS[@]}" "${LAB_WORKERS[@]}"
    is_kubespray || return 0
    make_kubespray_etcd_keys
    on_hosts lay_out_kubespray "${LAB_MASTERS[@]}" "${LAB_WORKERS[@]}"
}

# The package's unit becomes the operator's own, as in the guides that install without a package manager.
lay_out_binaries() { # NAME
    local root units
    root=$(host_dir "$1")/root units=$root/etc/systemd/system
    cp "$root/usr/lib/systemd/system/kubelet.service" "$units/"
    replace_packages "$root"
    sed -i 's|/usr/bin/kubelet|/usr/local/bin/kubelet|' "$units"/kubelet.service{,.d/10-kubeadm.conf}
    enable_units "$root" kubelet
}

# A reinstalled host of these layouts has nothing of the lab that expects packages.
forget_packaged_kubelet() { # ROOT
    has_plain_binaries || return 0
    rm -r "$1"/etc/{default/kubelet,systemd/system/kubelet.service.d} "$1/usr/local/sbin/kubeadm"
}

# Prints a folder that is laid out like the official releases; lb1 serves the oldest one as http://packages.lab/release.
command_releases() {
    local top=$LAB_STATE/release version name folder
    for version in "${KUBERNETES_VERSIONS[@]}"; do
        folder=$top/v$version/bin/linux/$(dpkg --print-architecture)
        mkdir -p "$folder"
        for name in kubeadm kubelet kubectl; do
            ln -sf "$LAB_KUBERNETES/v$version/$name" "$folder/$name"
            sha256sum <"$folder/$name" | head -c 64 >"$folder/$name.sha256"
        done
    done
    printf 'v%s' "$KUBERNETES_INSTALLED" >"$top/stable-${KUBERNETES_INSTALLED%.*}.txt"
    tar -C "$LAB_STATE" --create --dereference --mode=a+rX "release/v$KUBERNETES_INSTALLED" "release/stable-${KUBERNETES_INSTALLED%.*}.txt" |
        command_exec "$LAB_REPOSITORY" tar -C "$LAB_PACKAGES" -x
    printf '%s\n' "$top"
}

make_kubespray_etcd_keys() {
    local folder=$LAB_STATE/etcd-ssl authority=$LAB_STATE/pki/etcd/ca names=DNS:localhost,IP:127.0.0.1 name use
    install -D -m 0644 "$authority.crt" "$folder/ca.pem"
    install -m 0600 "$authority.key" "$folder/ca-key.pem"
    for name in "${LAB_MASTERS[@]}"; do names+=",DNS:$name,IP:${LAB_ADDRESS[$name]}"; done
    for name in "${LAB_MASTERS[@]}"; do
        for use in member admin node; do
            LEAF_DAYS=36500 leaf "$folder/new" "$authority" "/CN=etcd-$use-$name" serverAuth,clientAuth "$names"
            mv "$folder/new.crt" "$folder/$use-$name.pem"
            mv "$folder/new.key" "$folder/$use-$name-key.pem"
        done
    done
    # The hosts have no such client, so the lab keeps its own.
    install -D -m 0644 "$authority.crt" "$LAB_STATE/etcd-client/ca.crt"
    leaf "$LAB_STATE/etcd-client/healthcheck-client" "$authority" /CN=lab clientAuth
    chmod 0700 "$folder" "$LAB_STATE/etcd-client"
}

lay_out_kubespray() { # NAME
    local name=$1 root
    root=$(host_dir "$name")/root
    replace_packages "$root"
    rm -r "$root"/etc/{default/kubelet,systemd/system/kubelet.service.d}
    install_tree kubespray-node "$name" "$root"
    enable_units "$root" kubelet
    chmod 0600 "$root"/etc/{systemd/system/kubelet.service,kubernetes/kubelet.env,kubernetes/kubelet-config.yaml}
    mkdir -p "$root/etc/kubernetes/ssl"
    ln -s /etc/kubernetes/ssl "$root/etc/kubernetes/pki"
    if [[ ${LAB_ROLE[$name]} == worker ]]; then
        install_tree kubespray-worker "$name" "$root"
        return
    fi
    install_tree kubespray-master "$name" "$root"
    sed -i "s/@MEMBER@/${name/master/etcd}/" "$root/etc/etcd.env"
    install -m 0755 -t "$root/usr/local/bin" "$(component_path etcd "$(first_etcd)")"/{etcd,etcdctl,etcdutl}
    mkdir -p "$root${KUBESPRAY_ETCD%/*}"
    cp -a "$LAB_STATE/etcd-ssl" "$root$KUBESPRAY_ETCD"
    chroot "$root" useradd --system --no-create-home etcd
    chroot "$root" chown etcd "${KUBESPRAY_ETCD%/*}" "$KUBESPRAY_ETCD"
    chmod 0640 "$root/etc/etcd.env"
    enable_units "$root" etcd
}

replace_packages() { # ROOT: with binaries in /usr/local/bin
    local root=$1
    # remove_packages deletes this folder, and expects it to be empty.
    mv "$root/etc/kubernetes" "$root/etc/kubernetes.kept"
    mkdir -p "$root/etc/kubernetes/manifests"
    remove_packages "$root"
    mv "$root/etc/kubernetes.kept" "$root/etc/kubernetes"
    rm "$root/usr/local/sbin/kubeadm"
    install -m 0755 -t "$root/usr/local/bin" "$LAB_KUBERNETES/v$KUBERNETES_INSTALLED"/{kubeadm,kubelet,kubectl}
}

# After kubeadm: each master uses its own API server, and each worker its own proxy.
finish_layout() {
    is_kubespray || return 0
    on_hosts use_local_api "${LAB_MASTERS[@]}" "${LAB_WORKERS[@]}"
    wait_until "kube-proxy uses the API at the loopback address" point_kube_proxy
}

use_local_api() { # NAME
    local files=(kubelet.conf) server=localhost
    if [[ ${LAB_ROLE[$1]} == master ]]; then files+=(admin.conf controller-manager.conf scheduler.conf) server=127.0.0.1; fi
    wait_until "the API answers on the loopback of $1" enter_host "$1" curl -skf --max-time 3 https://127.0.0.1:6443/livez
    enter_host "$1" sed -i "s|server: .*|server: https://$server:6443|" "${files[@]/#//etc/kubernetes/}"
    enter_host "$1" systemctl restart kubelet
    [[ ${LAB_ROLE[$1]} != master ]] || enter_host "$1" sed -i 's/_STATE=new/_STATE=existing/' /etc/etcd.env
}

point_kube_proxy() {
    lab_kubectl -n kube-system get configmap kube-proxy -o yaml | sed 's|server: https.*|server: https://127.0.0.1:6443|' |
        lab_kubectl replace -f - &&
        lab_kubectl -n kube-system delete pods -l k8s-app=kube-proxy --wait=false
}
