# shellcheck shell=bash
# `lab up --layout kube-vip`: a static pod on each master holds the VIP and the addresses of Services. kube-vip writes its own manifest.

has_kube_vip() { [[ $LAB_LAYOUT == kube-vip ]]; }

vip_hosts() { if has_kube_vip; then printf '%s\n' "${LAB_MASTERS[@]}"; else printf '%s\n' "${LAB_BALANCERS[@]}"; fi; }

# The first master needs super-admin.conf while kubeadm creates the cluster. It keeps that, as in many real clusters.
add_kube_vip() { # MASTER
    local kubeconfig=admin.conf manifests
    has_kube_vip || return 0
    [[ $1 != "${LAB_MASTERS[0]}" ]] || kubeconfig=super-admin.conf
    manifests=$(host_dir "$1")/root/etc/kubernetes/manifests
    "$(newest_path kube-vip)/kube-vip" manifest pod --interface host0 --address "$LAB_VIP" --arp --leaderElection \
        --controlplane --services --k8sConfigPath "/etc/kubernetes/$kubeconfig" >"$manifests/.new"
    mv "$manifests/.new" "$manifests/kube-vip.yaml"
}
