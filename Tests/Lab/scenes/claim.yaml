# A pod with a claim whose volume has the policy Delete, and a ConfigMap such as a leader renews.
apiVersion: v1
kind: Namespace
metadata: { name: files }
---
apiVersion: v1
kind: ServiceAccount
metadata: { name: user, namespace: files }
---
apiVersion: v1
kind: ConfigMap
metadata: { name: leader, namespace: files }
---
apiVersion: v1
kind: PersistentVolume
metadata: { name: files }
spec:
  capacity: { storage: 1Mi }
  accessModes: [ReadWriteOnce]
  persistentVolumeReclaimPolicy: Delete
  storageClassName: files
  hostPath: { path: /srv/files, type: DirectoryOrCreate }
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: files, namespace: files }
spec: { accessModes: [ReadWriteOnce], storageClassName: files, resources: { requests: { storage: 1Mi } } }
---
apiVersion: v1
kind: Pod
metadata: { name: user, namespace: files }
spec:
  serviceAccountName: user
  terminationGracePeriodSeconds: 1
  nodeSelector: { kubernetes.io/hostname: worker1 }
  volumes: [{ name: data, persistentVolumeClaim: { claimName: files } }]
  containers:
    - name: user
      image: lab.local/workload:1.0
      command: [sh, -c, "echo start >>/data/starts && exec sleep 2147483647"]
      volumeMounts: [{ name: data, mountPath: /data }]
