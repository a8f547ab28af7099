# shellcheck shell=sh
# Plants what works in Kubernetes 1.31 and breaks on the way to 1.34, or resolves it as the plan advises. $1 is make or undo.
export KUBECONFIG=/etc/kubernetes/admin.conf
drop_in=/etc/systemd/system/kubelet.service.d/20-cloud.conf

# CONFIGMAP KIND GATE
add_gate() {
    kubectl -n kube-system get configmap "$1" -o yaml |
        sed "s/^    kind: $2\$/&\n    featureGates:\n      $3: true/" | kubectl replace -f -
}

case $(hostname)-$1 in
worker1-make) sed -i 's/$/ --register-schedulable=true/' /etc/default/kubelet ;;
worker1-undo) sed -i 's/ --register-schedulable=true//' /etc/default/kubelet ;;
worker2-make)
    cat >"$drop_in" <<'UNIT'
[Service]
ExecStartPre=/bin/mkdir --parents /run/cloud
# Environment="KUBELET_CLOUD_ARGS=--register-schedulable"
Environment="KUBELET_CLOUD_ARGS=--v=1 \
    --cloud-config=/dev/null"
UNIT
    systemctl daemon-reload
    cat >/etc/kubernetes/manifests/agent.yaml <<'POD'
apiVersion: v1
kind: Pod
metadata: { name: agent, namespace: kube-system }
spec:
  containers:
    - name: agent
      image: registry.k8s.io/pause:3.10
      envFrom:
        - secretRef: { name: agent, optional: true }
POD
    ;;
worker2-undo)
    rm "$drop_in" /etc/kubernetes/manifests/agent.yaml
    systemctl daemon-reload
    ;;
master1-make)
    add_gate kubelet-config KubeletConfiguration AppArmor
    add_gate kube-proxy KubeProxyConfiguration KubeProxyDrainingTerminatingNodes
    add_gate kubeadm-config ClusterConfiguration EtcdLearnerMode
    kubectl get flowschemas.v1beta3.flowcontrol.apiserver.k8s.io >/dev/null
    kubectl create -f - <<'OBJECTS'
apiVersion: coordination.k8s.io/v1alpha1
kind: LeaseCandidate
metadata: { name: candidate, namespace: default }
spec: { leaseName: shop, binaryVersion: 1.31.0, emulationVersion: 1.31.0, preferredStrategies: [OldestEmulationVersion] }
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: { name: roles }
webhooks:
  - name: roles.policy.example
    admissionReviewVersions: [v1]
    sideEffects: None
    failurePolicy: Fail
    clientConfig: { service: { namespace: default, name: policy } }
    rules: [{ apiGroups: [rbac.authorization.k8s.io], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [clusterroles] }]
OBJECTS
    ;;
master1-undo)
    kubectl -n kube-system get configmap kubeadm-config -o yaml | sed '/^    featureGates:/,+1d' | kubectl replace -f -
    kubectl delete validatingwebhookconfiguration roles
    kubectl delete leasecandidates.v1alpha1.coordination.k8s.io --all --all-namespaces
    ;;
esac
