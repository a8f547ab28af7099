# The host is drained, so services may restart. Changed configuration files are kept.
# shellcheck disable=SC2086 # lists are split into words on purpose
. Operations/Node/patch-list.sh
. Access/Kubernetes/runtime-client.sh
set_up_packages
export LC_ALL=C
finish_interrupted || exit 1
# dnf needs -y to accept the key of a repository's index; apt-cache refuses that option.
if [ "$package_manager" = dnf ]; then set -- -y; else set --; fi
updates=$(patches "$@") || exit 1
# PatchHost reads these lines. They come first, because only the beginning of a long output is kept.
printf '%s\n' "$updates" | awk 'NF == 3 { print "[not installed]", $1, $2 }'
names=$(printf '%s\n' "$updates" | awk 'NF == 2 { print $1 }')
[ -n "$names" ] || exit 0
had_runtime=no
if runtime_answers; then had_runtime=yes; fi
mkdir -p "$package_store" && : >"$package_store/installing"
unset NEEDRESTART_SUSPEND
case $package_manager in
apt-get) NEEDRESTART_MODE=a apt-get -o DPkg::Lock::Timeout=300 -o Dpkg::Options::=--force-confold -yq --no-remove --only-upgrade install $names ;;
dnf) dnf -y upgrade $names ;;
esac || end_as toolFailed "the package manager ended with $?"
rm -f "$package_store/installing"
case $names in *containerd*) systemctl try-restart containerd ;; *cri-o*) systemctl try-restart crio ;; esac || exit 1
# The Node stays Ready for a while without its runtime, so no gate would notice.
[ "$had_runtime" = no ] || within 60 runtime_answers ||
    fail 'after the updates the container runtime does not serve the kubelet; see journalctl -u containerd -u crio'
