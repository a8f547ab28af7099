# Pods that a kubelet admits only with the settings of node-settings.yaml.
apiVersion: apps/v1
kind: DaemonSet
metadata: { name: tuned, namespace: demo }
spec:
  selector: { matchLabels: { app: tuned } }
  template:
    metadata: { labels: { app: tuned } }
    spec:
      terminationGracePeriodSeconds: 1
      securityContext:
        sysctls: [{ name: net.core.somaxconn, value: "2048" }]
      containers: [{ name: tuned, image: "registry.k8s.io/pause:3.10" }]
