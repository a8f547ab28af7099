# shellcheck shell=sh
# On the first master of a new cluster: as soon as kubeadm has written CoreDNS's file, takes out what cannot work here. The lab's
# CoreDNS does not know `disable`, and the hosts have no name server to forward to.
cat >/run/adapt-coredns <<'TEXT'
export KUBECONFIG=/etc/kubernetes/admin.conf
until [ -e /etc/kubernetes/manifests/kube-apiserver.yaml ] && map=$(kubectl -n kube-system get configmap coredns -o yaml); do sleep 1; done
printf '%s\n' "$map" | sed -e '/forward \./,/}/d' -e '/ disable /d' -e '/^ *loop$/d' | kubectl replace -f -
TEXT
systemd-run --quiet --property=Restart=on-failure sh /run/adapt-coredns
