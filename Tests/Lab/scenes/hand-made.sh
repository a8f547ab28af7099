# shellcheck shell=sh
# On a master: OIDC flags and a mount are added to the API server's manifest, and a kubeadm patch gives the scheduler a limit.
mkdir -p /etc/kubernetes/oidc /srv/patches
echo 'spec: { containers: [{ name: kube-scheduler, resources: { limits: { memory: 1Gi } } }] }' >/srv/patches/kube-scheduler.yaml
cd /etc/kubernetes/manifests || exit
sed -e 's|^    - kube-apiserver$|&\n    - --oidc-issuer-url=https://id.lab.invalid\n    - --oidc-client-id=by-hand|' \
    -e 's|^    volumeMounts:$|&\n    - { name: oidc, mountPath: /etc/oidc, readOnly: true }|' \
    -e 's|^  volumes:$|&\n  - { name: oidc, hostPath: { path: /etc/kubernetes/oidc } }|' kube-apiserver.yaml >../edited
mv ../edited kube-apiserver.yaml
sed 's|^    resources:$|&\n      limits: { memory: 1Gi }|' kube-scheduler.yaml >../edited
mv ../edited kube-scheduler.yaml
for _ in $(seq 120); do
    pgrep -f 'oidc-client-id=by-han[d]' >/dev/null && curl -sfk -m 2 -o /dev/null https://127.0.0.1:6443/readyz && exit
    sleep 1
done
exit 1
