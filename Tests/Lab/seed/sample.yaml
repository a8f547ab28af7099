# A Service that answers, a Secret and a CRD. No pod has probes or a loop, so none costs processor time while idle.
apiVersion: v1
kind: Namespace
metadata: { name: sample }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: hello, namespace: sample }
spec:
  replicas: 2
  selector: { matchLabels: { app: hello } }
  template:
    metadata: { labels: { app: hello } }
    spec:
      terminationGracePeriodSeconds: 1
      containers:
        - name: hello
          image: lab.local/workload:1.0
          command: [sh, -c, "mkdir /www && echo hello >/www/index.html && exec httpd -f -p 8080 -h /www"]
---
apiVersion: v1
kind: Service
metadata: { name: hello, namespace: sample }
spec:
  selector: { app: hello }
  ports: [{ port: 80, targetPort: 8080 }]
---
apiVersion: v1
kind: Secret
metadata: { name: password, namespace: sample }
stringData: { password: sample-password }
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: widgets.sample.lab }
spec:
  group: sample.lab
  scope: Namespaced
  names: { kind: Widget, plural: widgets, singular: widget }
  versions:
    - name: v1
      served: true
      storage: true
      schema:
        openAPIV3Schema:
          type: object
          required: [spec]
          properties:
            spec:
              type: object
              required: [size]
              properties: { size: { type: integer } }
