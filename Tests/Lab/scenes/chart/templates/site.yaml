apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata: { name: site }
value: 1000
---
apiVersion: v1
kind: Secret
metadata: { name: site }
stringData: { word: "{{ .Values.word }}" }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: web }
spec:
  replicas: 2
  selector: { matchLabels: { app: web } }
  template:
    metadata: { labels: { app: web, word: "{{ .Values.word }}" } }
    spec:
      priorityClassName: site
      terminationGracePeriodSeconds: 1
      containers:
        - name: web
          image: lab.local/workload:1.0
          env: [{ name: WORD, valueFrom: { secretKeyRef: { name: site, key: word } } }]
          command: [sh, -c, "mkdir /www && echo $WORD >/www/index.html && exec httpd -f -p 8080 -h /www"]
---
apiVersion: v1
kind: Service
metadata: { name: web }
spec:
  type: NodePort
  selector: { app: web }
  ports: [{ port: 80, targetPort: 8080, nodePort: 30081 }]
