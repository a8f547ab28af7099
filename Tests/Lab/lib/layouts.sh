# shellcheck shell=bash
# `lab up --layout NAME`: the same cluster, laid out as other people make it. README.md says what each layout has.

readonly KUBESPRAY_ETCD=/etc/ssl/etcd/ssl

is_kubespray() { [[ $LAB_LAYOUT == kubespray ]]; }

# The other layouts keep the lab's load balancers for the tests' clients, but Rollbook does not know them.
lists_balancers() { [[ $LAB_LAYOUT == standard ]]; }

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
    is_kubespray || return 0
    make_kubespray_etcd_keys
    on_hosts lay_out_kubespray "${LAB_MASTERS[@]}" "${LAB_WORKERS[@]}"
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
}

point_kube_proxy() {
    lab_kubectl -n kube-system get configmap kube-proxy -o yaml | sed 's|server: https.*|server: https://127.0.0.1:6443|' |
        lab_kubectl replace -f - &&
        lab_kubectl -n kube-system delete pods -l k8s-app=kube-proxy --wait=false
}
