# Lists the files to back up on a master.
. Operations/Backup/collectable-files.sh
set_up_collection "$1" "$2" "$3"
patches=${7-}

roots() {
    printf 't %s\n' "$kubernetes" /var/lib/kubelet/pki /var/lib/kubelet/instance-config.yaml /etc/containerd/conf.d \
        /etc/containerd/certs.d /etc/crio /etc/crictl.yaml /etc/cni/net.d \
        /etc/modules-load.d/k8s.conf /etc/sysctl.d/k8s.conf
    printf 'c %s\n' "$kubernetes/manifests/*.y*ml" /etc/containerd/config.toml /var/lib/kubelet/config.yaml \
        /var/lib/kubelet/kubeadm-flags.env
    [ -z "$patches" ] || printf 't %s\n' "$patches"
    units kubelet containerd crio etcd; etcd
}
required="$kubernetes/manifests $pki/ca.crt $kubernetes/admin.conf"
print_collectable_files "$(roots)" "$required"
