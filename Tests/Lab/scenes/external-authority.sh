# shellcheck shell=sh
# On a master: with $1 `away`, it is as kubeadm sets one up for an external CA. `back` undoes that.
cd /etc/kubernetes || exit
manifest=manifests/kube-controller-manager.yaml
if [ "$1" = away ]; then
    cp "$manifest" /root/controller-manager.yaml
    sed -E 's/(--cluster-signing-(cert|key)-file=).*/\1/' /root/controller-manager.yaml >"$manifest"
    mv pki/ca.key /root/
else
    mv /root/ca.key pki/
    mv /root/controller-manager.yaml "$manifest"
fi
