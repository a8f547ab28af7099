# Lists the files to back up on a master.
. Operations/Backup/collectable-files-common.sh

roots() {
    printf 't %s\n' "$kube" /var/lib/kubelet/pki /var/lib/kubelet/instance-config.yaml /etc/containerd/conf.d \
        /etc/containerd/certs.d /etc/crio /etc/crictl.yaml /etc/cni/net.d \
        /etc/modules-load.d/k8s.conf /etc/sysctl.d/k8s.conf
    printf 'c %s\n' "$kube/manifests/*.y*ml" /etc/containerd/config.toml /var/lib/kubelet/config.yaml \
        /var/lib/kubelet/kubeadm-flags.env
    [ -z "$patches" ] || printf 't %s\n' "$patches"
    units kubelet containerd crio etcd; etcd
}
required="$kube/manifests $pki/ca.crt $kube/admin.conf"
. Operations/Backup/collectable-files-epilogue.sh
