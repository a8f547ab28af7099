# The host is drained, so services may restart. Changed configuration files are kept.
# shellcheck disable=SC2086 # lists are split into words on purpose
. Node/patch-list.sh
finish_interrupted || exit 1
names=$(patches -y) || exit 1
names=$(printf '%s\n' "$names" | cut -d' ' -f1)
[ -n "$names" ] || exit 0
mkdir -p "$store" && : >"$store/installing"
case $pm in
apt-get) NEEDRESTART_MODE=a apt-get -o DPkg::Lock::Timeout=300 -o Dpkg::Options::=--force-confold -yq --no-remove --only-upgrade install $names ;;
dnf) dnf -y upgrade $names ;;
esac || fail "the package manager ended with $?"
rm -f "$store/installing"
case $names in *containerd*) systemctl try-restart containerd ;; *cri-o*) systemctl try-restart crio ;; esac
