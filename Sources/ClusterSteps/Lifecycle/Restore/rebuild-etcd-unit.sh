# Prepares a restored unit of etcd for its data, and leaves it stopped. $1 kubeadm's folder, $2 the unit's user, $3 its group, then
# the files and folders that belong to that user.
# shellcheck disable=SC2174 # only the last folder is private
. Components/Etcd/installed-etcd.sh
. Basics/shell-basics.sh
systemctl daemon-reload || exit 1
find_etcd_installation "$1"
shift

user=$1; group=$2; shift 2
[ "$etcd_form" = unit ] && [ -n "$etcd_data" ] || fail 'systemd does not load the unit of etcd: systemctl status etcd'
getent group "$group" >/dev/null || groupadd --system "$group" || exit 1
getent passwd "$user" >/dev/null || useradd --system --gid "$group" --no-create-home --shell /usr/sbin/nologin "$user" || exit 1
mkdir -p -m 0700 -- "$etcd_data" "${parked_etcd%/*}" && chown -- "$user:$group" "$etcd_data" "$@" || exit 1
# `etcd.start` enables the unit. Until then, a reboot must not start a member without data.
systemctl disable -q etcd && : >"${parked_etcd%/*}/etcd.was-enabled"
