# $1 version, $2 registry, $3 role, $4 the API's name, $5 its address, then more images. Source: kubernetes.io "Container runtimes".
#
# Packages of containerd come with CRI turned off, or without systemd's cgroups. A configuration that an operator has changed stays.
. General/shell-basics.sh
. Packages/package-manager.sh
images=$(kubeadm config images list --kubernetes-version "$1" --image-repository "$2") || exit 1
[ "$3" = master ] || images=$(printf '%s\n' "$images" | grep -E '/(pause|kube-proxy|coredns):')
[ -z "$4" ] || getent hosts "$4" >/dev/null || printf '\n%s %s\n' "$5" "$4" >>/etc/hosts
shift 5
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
within 30 crictl info >/dev/null 2>&1 || fail 'the container runtime does not answer: crictl info'
for image in $images "$@"; do
  crictl inspecti -q "$image" >/dev/null 2>&1 || said=$(crictl pull "$image" 2>&1) || fail "cannot pull $image: ${said##*desc = }"
done
