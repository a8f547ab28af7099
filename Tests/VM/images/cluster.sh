# shellcheck shell=bash
# A kubeadm cluster of one master, from the lab's packages and images, and a source of security updates with a newer kernel.

readonly LAB_FILES=usr/local/lib/rollbook-lab/packages

# The month, because the cluster's certificates expire.
inputs() { cat "$HERE"/images/cluster/* && date -u +%Y-%m; }

customise() {
    local lab
    lab=$(lab_root)
    guest_apt install containerd runc containernetworking-plugins conntrack ethtool apt-utils
    install_kubernetes "$lab"
    cp -r "$HERE/images/cluster" "$ROOT/tmp/cluster"
    cp -r "$lab/$LAB_FILES/v2" "$ROOT/tmp/cluster/registry"
    # shellcheck disable=SC2016 # expanded by the inner shell
    unshare --net --uts --mount --pid --fork --kill-child sh -ec '
        mount -t proc proc "$0/proc"
        mount -t tmpfs tmpfs "$0/run"
        exec env -i PATH=/usr/sbin:/usr/bin HOME=/root chroot "$0" /tmp/cluster/create' "$ROOT"
    rm -r "$ROOT/tmp/cluster"
    offer_newer_kernel
}

lab_root() {
    local cache=${ROLLBOOK_LAB_CACHE:-/var/cache/rollbook-lab}
    compgen -G "$cache/root-*[0-9a-f]/$LAB_FILES" >/dev/null || "$HERE/../Lab/lab" prepare >&2
    find "$cache" -maxdepth 1 -name 'root-*' -not -name '*.building' -printf '%T@ %p\n' | sort -n | sed -n '$s/^[^ ]* //p'
}

install_kubernetes() { # LAB_ROOT: the release that the lab starts on
    local version file
    version=$(chroot "$1" dpkg-query -W -f '${Version}' kubeadm)
    cp "$1/$LAB_FILES/core:/stable:/v${version%.*.*}"/deb/*/{kubernetes-cni_*,kube{adm,let,ctl}_"$version"_*}.deb "$ROOT/tmp"
    guest sh -c 'dpkg --install /tmp/*.deb && rm /tmp/*.deb'
    guest apt-mark hold kubeadm kubelet kubectl
    for file in modules-load.d/k8s.conf sysctl.d/k8s.conf systemd/system/kubelet.service.d/10-kubeadm.conf; do
        put "/etc/$file" <"$HERE/../Lab/host/kubernetes/etc/$file"
    done
    sed 's/@NUMBER@/0/' "$HERE/../Lab/host/kubernetes/etc/cni/net.d/10-lab.conflist" | put /etc/cni/net.d/10-lab.conflist
    put /etc/containerd/config.toml <"$HERE/images/cluster/containerd.toml"
    guest systemctl enable kubelet
    # Fewer collections of garbage and timer interrupts, and less of a busy processor for the kubelet than for the pods.
    printf '[Manager]\nDefaultEnvironment=GOGC=400\nTimerSlackNSec=10ms\n' | put /etc/systemd/system.conf.d/go.conf
    echo GOGC=400 | put /etc/environment
    printf '[Slice]\nCPUWeight=25\n' | put /etc/systemd/system/system.slice.d/weight.conf
}

# The kernel of Debian's backports plays the update. Its packages are stored uncompressed, to spare the emulator.
offer_newer_kernel() {
    local repository=/srv/security deb
    echo "deb $(apt_source uri) $SUITE-backports main" | put /etc/apt/sources.list.d/backports.list
    guest_apt update
    mkdir -p "$ROOT$repository/partial"
    guest_apt install --download-only -o "Dir::Cache::Archives=$repository" -t "$SUITE-backports" linux-image-cloud-amd64
    rm -r "$ROOT$repository"/{partial,lock} "$ROOT"/etc/apt/sources.list{,.d/backports.list}
    for deb in "$ROOT$repository"/*.deb; do
        dpkg-deb --raw-extract "$deb" "$IMAGE/package"
        dpkg-deb -Znone --build "$IMAGE/package" "$deb"
        rm -r "$IMAGE/package"
    done
    guest sh -ec "cd $repository; apt-ftparchive packages . >Packages
        apt-ftparchive -o APT::FTPArchive::Release::Suite=$SUITE-security release . >/tmp/Release; mv /tmp/Release ."
    echo "deb [trusted=yes] file:$repository ./" | put /etc/apt/sources.list.d/security.list
    guest_apt update
    guest apt-cache policy linux-image-cloud-amd64
}
