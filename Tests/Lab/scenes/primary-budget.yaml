# A database as an operator would run it: once a test has labelled one pod, the PodDisruptionBudget covers only that pod.
apiVersion: v1
kind: Namespace
metadata: { name: primary }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: db, namespace: primary }
spec:
  serviceName: db
  replicas: 2
  podManagementPolicy: Parallel
  selector: { matchLabels: { app: db } }
  template:
    metadata: { labels: { app: db } }
    spec:
      terminationGracePeriodSeconds: 1
      containers:
        - { name: db, image: "lab.local/workload:1.0", command: [sleep, "2147483647"] }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: db, namespace: primary }
spec:
  minAvailable: 1
  selector: { matchLabels: { role: primary } }
