# What an upgrade to the version $2 really uses, on the host that runs this. $1 is `make` or `undo`.
# shellcheck shell=sh
minor=${2%.*}
tag=/usr/local/lib/rollbook-lab/packages/v2/kube-proxy/manifests/v$2
list=/etc/apt/sources.list.d/kubernetes.list
umask 022
case $(uname -n):$1 in
lb1:make) mv "$tag" /root/hidden-tag ;;
lb1:undo) mv /root/hidden-tag "$tag" ;;
worker1:make)
    ctr -n k8s.io images rm "registry.k8s.io/kube-proxy:v$2"
    mkdir -p /etc/kubelet.d
    printf 'apiVersion: kubelet.config.k8s.io/v1beta1\nkind: KubeletConfiguration\nfeatureGates:\n  DevicePluginCDIDevices: true\n' \
        >/etc/kubelet.d/50-devices.conf
    cp -p /etc/default/kubelet /root/kubelet.default
    sed -i '/^KUBELET_EXTRA_ARGS=/s#$# --config-dir=/etc/kubelet.d#' /etc/default/kubelet
    ;;
worker1:undo) mv /root/kubelet.default /etc/default/kubelet && rm -r /etc/kubelet.d ;;
worker2:make)
    # One repository for each minor, with the minor in its name, and laid out as aptly publishes it.
    folder=/srv/nexus/kubernetes-v$minor/dists/stable/main/binary-all
    mkdir -p "$folder"
    printf 'Package: kubeadm\nVersion: %s-1.1\nArchitecture: all\nFilename: none.deb\nSize: 1\n' "$2" >"$folder/Packages"
    cp -p "$list" /root/kubernetes.list
    echo "deb [trusted=yes arch=all] file:///srv/nexus/kubernetes-v1.$((${minor#1.} - 1))/ stable main" >"$list"
    ;;
worker2:undo) mv /root/kubernetes.list "$list" && rm -r /srv/nexus ;;
esac
