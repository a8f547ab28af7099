# Sets up a new node's container runtime, and pulls its images. Source: kubernetes.io "Container runtimes".
#
# $1 a ClusterConfiguration, $2 which of its images, as `pause|etcd`, $3 the cgroup driver, then more images.
. Basics/file-writing.sh
. Access/Packages/package-manager.sh
. Access/Kubernetes/kubeadm.sh
. Access/Kubernetes/runtime-client.sh
. Operations/Node/containerd-as-packaged.sh
. Access/Packages/program-installation.sh
set_up_packages
is_systemd=false
[ "$3" != systemd ] || is_systemd=true

has_another_runtime() { [ -S /run/crio/crio.sock ] || [ -S /run/cri-dockerd.sock ]; }
does_not_start() { fail "containerd does not start with $containerd_config: journalctl -u containerd"; }
configure_containerd() {
    local pause
    [ ! -e "$containerd_config" ] || copy_file "$containerd_config" "$containerd_config.before-rollbook" || exit 1
    pause=$(printf '%s\n' "$images" | grep /pause:)
    containerd config default | sed -E \
        -e '/SystemdCgroup/d' \
        -e "s/^( *)\[.*runc[.]options\]/&\n\1  SystemdCgroup = $is_systemd/" \
        -e "s|^( *sandbox(_image)? = ).*|\1\"$pause\"|" | replace "$containerd_config" 644 || exit 1
    systemctl restart containerd || does_not_start
}
set_up_containerd() {
    install_programs containerd || exit 1
    if is_as_packaged; then configure_containerd; fi
    [ -e /etc/crictl.yaml ] || echo 'runtime-endpoint: unix:///run/containerd/containerd.sock' >/etc/crictl.yaml
    systemctl enable -q --now containerd || does_not_start
}

images=$(printf '%s\n' "$1" | run_kubeadm 60 config images list --config /dev/stdin) || exit 1
images=$(printf '%s\n' "$images" | grep -E "/($2):")
shift 3
# dnf's repository file excludes them instead.
[ "$package_manager" = dnf ] || ! is_known kubelet || hold_packages kubeadm kubelet kubectl || fail 'the packages cannot be held'
has_another_runtime || set_up_containerd
within 30 runtime_answers ||
    fail 'the container runtime does not answer, or its CRI is off: journalctl -u containerd -u crio'
for image in $images "$@"; do
    said=$(pull_image "$image" 2>&1) || fail "cannot pull $image: ${said##*desc = }"
done
