# A static pod that, like kube-vip, reads admin.conf only when it starts. It leaves what it has read in /run/read.
apiVersion: v1
kind: Pod
metadata: { name: reader, namespace: kube-system }
spec:
  hostNetwork: true
  terminationGracePeriodSeconds: 1
  volumes:
    - { name: kubeconfig, hostPath: { path: /etc/kubernetes/admin.conf } }
    - { name: read, hostPath: { path: /run/read, type: DirectoryOrCreate } }
  containers:
    - name: reader
      image: lab.local/workload:1.0
      volumeMounts: [{ name: kubeconfig, mountPath: /admin.conf }, { name: read, mountPath: /read }]
      command: [sh, -c, "cp /admin.conf /read/admin.conf; while sleep 60; do :; done"]
