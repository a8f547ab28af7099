# What runs on the lab's workers, so that a drain has something to move: a Deployment with a PodDisruptionBudget, one of a single replica
# without, a StatefulSet and a DaemonSet. On masters, what is easily taken for a part of the control plane: a program whose name begins like
# the controller manager's, as Calico has it, and an application's own etcd. For
# `kubectl apply -f`, which may be repeated.
apiVersion: v1
kind: Namespace
metadata:
  name: demo
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
  namespace: demo
spec:
  replicas: 4
  selector:
    matchLabels:
      app: web
  template:
    metadata:
      labels:
        app: web
    spec:
      terminationGracePeriodSeconds: 5
      containers:
      - name: web
        image: lab.local/workload:1.0
        command: [sh, -c, "trap 'exit 0' TERM; while :; do sleep 1; done"]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: web
  namespace: demo
spec:
  minAvailable: 3
  selector:
    matchLabels:
      app: web
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: solo
  namespace: demo
spec:
  replicas: 1
  selector:
    matchLabels:
      app: solo
  template:
    metadata:
      labels:
        app: solo
    spec:
      terminationGracePeriodSeconds: 5
      containers:
      - name: solo
        image: lab.local/workload:1.0
        command: [sh, -c, "trap 'exit 0' TERM; while :; do sleep 1; done"]
---
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: agent
  namespace: demo
spec:
  selector:
    matchLabels:
      app: agent
  template:
    metadata:
      labels:
        app: agent
    spec:
      terminationGracePeriodSeconds: 5
      containers:
      - name: agent
        image: lab.local/workload:1.0
        command: [sh, -c, "trap 'exit 0' TERM; while :; do sleep 1; done"]
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: store
  namespace: demo
spec:
  replicas: 2
  serviceName: store
  selector:
    matchLabels:
      app: store
  template:
    metadata:
      labels:
        app: store
    spec:
      terminationGracePeriodSeconds: 5
      containers:
      - name: store
        image: lab.local/workload:1.0
        command: [sh, -c, "trap 'exit 0' TERM; while :; do sleep 1; done"]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: store
  namespace: demo
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app: store
---
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: kube-controllers
  namespace: demo
spec:
  selector:
    matchLabels:
      app: kube-controllers
  template:
    metadata:
      labels:
        app: kube-controllers
    spec:
      terminationGracePeriodSeconds: 1
      nodeSelector:
        node-role.kubernetes.io/control-plane: ""
      tolerations:
      - key: node-role.kubernetes.io/control-plane
        operator: Exists
      containers:
      - name: kube-controllers
        image: lab.local/workload:1.0
        command: [sh, -c, "trap 'exit 0' TERM; /usr/bin/kube-controllers 2147483647 & wait"]
---
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: baskets
  namespace: demo
spec:
  selector:
    matchLabels:
      app: baskets
  template:
    metadata:
      labels:
        app: baskets
    spec:
      terminationGracePeriodSeconds: 5
      nodeSelector:
        node-role.kubernetes.io/control-plane: ""
      tolerations:
      - key: node-role.kubernetes.io/control-plane
        operator: Exists
      containers:
      - name: etcd
        image: lab.local/etcd:@ETCD_TAG@
        command: [etcd, --name=baskets, --data-dir=/baskets]
