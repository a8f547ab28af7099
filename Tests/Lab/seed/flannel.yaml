# flannel under its usual names. The lab's one image has both programs, and the hosts' CNI plugins are in Debian's folder.
apiVersion: v1
kind: Namespace
metadata:
  name: kube-flannel
  labels: { pod-security.kubernetes.io/enforce: privileged }
---
apiVersion: v1
kind: ServiceAccount
metadata: { name: flannel, namespace: kube-flannel }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: flannel }
rules:
  - { apiGroups: [""], resources: [pods, nodes], verbs: [get, list, watch] }
  - { apiGroups: [""], resources: [nodes/status], verbs: [patch] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: { name: flannel }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: flannel }
subjects: [{ kind: ServiceAccount, name: flannel, namespace: kube-flannel }]
---
apiVersion: v1
kind: ConfigMap
metadata: { name: kube-flannel-cfg, namespace: kube-flannel }
data:
  net-conf.json: |
    { "Network": "10.244.0.0/16", "Backend": { "Type": "vxlan" } }
  cni-conf.json: |
    { "name": "cbr0", "cniVersion": "0.3.1", "plugins": [
      { "type": "flannel", "delegate": { "isDefaultGateway": true, "hairpinMode": true } },
      { "type": "portmap", "capabilities": { "portMappings": true } } ] }
---
apiVersion: apps/v1
kind: DaemonSet
metadata: { name: kube-flannel-ds, namespace: kube-flannel }
spec:
  selector: { matchLabels: { app: flannel } }
  template:
    metadata: { labels: { app: flannel } }
    spec:
      hostNetwork: true
      priorityClassName: system-node-critical
      serviceAccountName: flannel
      tolerations: [{ operator: Exists, effect: NoSchedule }]
      initContainers:
        - name: install-cni
          image: ghcr.io/flannel-io/flannel:@TAG@
          command:
            - sh
            - -ec
            - |
              cp -f /usr/local/bin/flannel /plugins/flannel
              cp /etc/kube-flannel/cni-conf.json /networks/.new
              mv /networks/.new /networks/10-flannel.conflist
          volumeMounts:
            - { name: plugins, mountPath: /plugins }
            - { name: networks, mountPath: /networks }
            - { name: settings, mountPath: /etc/kube-flannel }
      containers:
        - name: kube-flannel
          image: ghcr.io/flannel-io/flannel:@TAG@
          command: [/usr/local/bin/flanneld, --kube-subnet-mgr, --ip-masq]
          securityContext: { capabilities: { add: [NET_ADMIN, NET_RAW] } }
          env:
            - { name: POD_NAME, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
            - { name: POD_NAMESPACE, valueFrom: { fieldRef: { fieldPath: metadata.namespace } } }
          volumeMounts:
            - { name: state, mountPath: /run/flannel }
            - { name: settings, mountPath: /etc/kube-flannel }
      volumes:
        - { name: plugins, hostPath: { path: /usr/lib/cni } }
        - { name: networks, hostPath: { path: /etc/cni/net.d } }
        - { name: state, hostPath: { path: /run/flannel } }
        - { name: settings, configMap: { name: kube-flannel-cfg } }
