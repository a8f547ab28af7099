# In place of an ingress controller: two web servers behind node ports, which go on serving for a moment when they are evicted.
apiVersion: apps/v1
kind: Deployment
metadata: { name: ingress, namespace: default }
spec:
  replicas: 2
  selector: { matchLabels: { app: ingress } }
  template:
    metadata: { labels: { app: ingress } }
    spec:
      terminationGracePeriodSeconds: 8
      containers:
        - name: server
          image: lab.local/workload:1.0
          command: [sh, -c, "mkdir /www && echo ok >/www/healthz && exec httpd -f -p 8080 -h /www"]
          readinessProbe: { httpGet: { path: /healthz, port: 8080 }, periodSeconds: 2 }
          lifecycle: { preStop: { exec: { command: [sleep, "6"] } } }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: ingress, namespace: default }
spec: { minAvailable: 1, selector: { matchLabels: { app: ingress } } }
---
apiVersion: v1
kind: Service
metadata: { name: ingress, namespace: default }
spec:
  type: NodePort
  selector: { app: ingress }
  ports:
    - { name: http, port: 80, targetPort: 8080, nodePort: 30080 }
    - { name: https, port: 443, targetPort: 8080, nodePort: 30443 }
