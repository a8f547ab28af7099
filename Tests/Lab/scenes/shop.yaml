# A namespace to delete and restore: a Deployment, a StatefulSet with a claim that it owns, a Secret, and a custom resource with its CRD.
apiVersion: v1
kind: Namespace
metadata: { name: shop, labels: { team: shop } }
---
apiVersion: v1
kind: ServiceAccount
metadata: { name: default, namespace: shop }
imagePullSecrets: [{ name: registry }]
---
apiVersion: v1
kind: Secret
metadata: { name: db, namespace: shop }
stringData: { word: shop-canary-4711 }
---
apiVersion: v1
kind: PersistentVolume
metadata: { name: shop-data }
spec:
  capacity: { storage: 1Mi }
  accessModes: [ReadWriteOnce]
  persistentVolumeReclaimPolicy: Retain
  storageClassName: shop
  hostPath: { path: /srv/shop, type: DirectoryOrCreate }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: web, namespace: shop }
spec:
  selector: { matchLabels: { app: web } }
  template:
    metadata: { labels: { app: web } }
    spec:
      terminationGracePeriodSeconds: 1
      containers:
        - name: web
          image: lab.local/workload:1.0
          env: [{ name: WORD, valueFrom: { secretKeyRef: { name: db, key: word } } }]
          command: [sh, -c, "mkdir /www && echo $WORD >/www/index.html && exec httpd -f -p 8080 -h /www"]
---
apiVersion: v1
kind: Service
metadata: { name: web, namespace: shop }
spec:
  type: NodePort
  selector: { app: web }
  ports: [{ port: 80, targetPort: 8080, nodePort: 30080 }]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: db, namespace: shop }
spec:
  serviceName: db
  selector: { matchLabels: { app: db } }
  persistentVolumeClaimRetentionPolicy: { whenDeleted: Delete }
  template:
    metadata: { labels: { app: db } }
    spec:
      terminationGracePeriodSeconds: 1
      nodeSelector: { kubernetes.io/hostname: worker1 }
      containers:
        - name: db
          image: lab.local/workload:1.0
          command: [sh, -c, "echo start >>/data/starts && exec sleep 2147483647"]
          volumeMounts: [{ name: data, mountPath: /data }]
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { accessModes: [ReadWriteOnce], storageClassName: shop, resources: { requests: { storage: 1Mi } } }
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: offers.shop.lab }
spec:
  group: shop.lab
  scope: Namespaced
  names: { kind: Offer, plural: offers }
  versions:
    - { name: v1, served: true, storage: true, schema: { openAPIV3Schema: { type: object, x-kubernetes-preserve-unknown-fields: true } } }
