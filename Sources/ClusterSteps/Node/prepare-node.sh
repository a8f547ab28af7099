# $1 a ClusterConfiguration, $2 role, $3 the API's name, $4 its address, then more images. Source: kubernetes.io "Container runtimes".
#
# Packages of containerd come with CRI turned off, or without systemd's cgroups. A configuration that an operator has changed stays.
. General/shell-basics.sh
. Packages/package-manager.sh
. Node/runtime-client.sh
images=$(printf '%s\n' "$1" | kubeadm config images list --config /dev/stdin) || exit 1
[ "$2" = master ] || images=$(printf '%s\n' "$images" | grep -E '/(pause|kube-proxy|coredns):')
[ -z "$3" ] || getent hosts "$3" >/dev/null || printf '\n%s %s\n' "$4" "$3" >>/etc/hosts
shift 4
# dnf's repository file excludes them instead.
[ "$pm" = dnf ] || hold kubeadm kubelet kubectl || fail 'the packages cannot be held'
config=/etc/containerd/config.toml
is_as_packaged() {
  [ ! -s "$config" ] || grep -q '^disabled_plugins.*"cri"' "$config" ||
    grep -qs "^ $config $(md5sum <"$config" | cut -d' ' -f1)" /var/lib/dpkg/status
}
if [ ! -S /run/crio/crio.sock ] && [ ! -S /run/cri-dockerd.sock ]; then
  (
    set -- containerd
. Packages/install-programs.sh
  ) || exit 1
  if is_as_packaged; then
    [ ! -e "$config" ] || cp -p "$config" "$config.before-rollbook"
    containerd config default | sed -E "/SystemdCgroup/d; s/^( *)\[.*runc[.]options\]/&\n\1  SystemdCgroup = true/
      s|^( *sandbox(_image)? = ).*|\1\"$(printf '%s\n' "$images" | grep /pause:)\"|" | replace "$config" 644 && systemctl restart containerd || exit 1
  fi
  [ -e /etc/crictl.yaml ] || echo 'runtime-endpoint: unix:///run/containerd/containerd.sock' >/etc/crictl.yaml
  systemctl enable -q --now containerd || exit 1
fi
within 30 runtime_answers || fail 'the container runtime does not answer, or its CRI is off: journalctl -u containerd -u crio'
for image in $images "$@"; do
  said=$(pull_image "$image" 2>&1) || fail "cannot pull $image: ${said##*desc = }"
done
