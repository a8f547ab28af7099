# A DaemonSet whose container cannot start on a node that has /srv/edge/broken.
apiVersion: v1
kind: Namespace
metadata: { name: edge }
---
apiVersion: apps/v1
kind: DaemonSet
metadata: { name: ingress, namespace: edge }
spec:
  selector: { matchLabels: { app: ingress } }
  template:
    metadata: { labels: { app: ingress } }
    spec:
      terminationGracePeriodSeconds: 1
      containers:
        - name: ingress
          image: lab.local/workload:1.0
          command: [sh, -c, "test ! -e /node/broken && exec sleep 1000000"]
          volumeMounts: [{ name: node, mountPath: /node }]
      volumes: [{ name: node, hostPath: { path: /srv/edge, type: DirectoryOrCreate } }]
