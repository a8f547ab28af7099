# shellcheck shell=sh
# On a master: the next `kubeadm upgrade` dies between its two renames of the scheduler's manifest, which is then missing.
#
# No signal can be aimed at that instant. So it is killed just after it, and the second rename is taken back.
cat >/run/kill-kubeadm <<'SCRIPT'
cd /etc/kubernetes
until ls tmp/kubeadm-backup-manifests-*/kube-scheduler.yaml >/dev/null 2>&1; do sleep 0.1; done
pkill -STOP -x kubeadm
mv manifests/kube-scheduler.yaml tmp/kubeadm-upgraded-manifests*/
pkill -KILL -x kubeadm && touch /run/kubeadm-was-killed
SCRIPT
systemd-run --quiet sh /run/kill-kubeadm
