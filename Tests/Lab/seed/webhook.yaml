# An admission webhook that refuses large widgets. It is HAProxy, which the hosts' root has anyway, and which speaks TLS
# and reads JSON. It fails closed, but is asked about widgets only, so that its pods are in the way of nothing else.
apiVersion: v1
kind: Secret
metadata: { name: webhook, namespace: sample }
type: kubernetes.io/tls
data: { tls.crt: "@CERTIFICATE@", tls.key: "@KEY@" }
---
apiVersion: v1
kind: ConfigMap
metadata: { name: webhook, namespace: sample }
data:
  haproxy.cfg: |
    global
        maxconn 100
        nbthread 1
    frontend webhook
        mode http
        timeout client 30s
        bind :8443 ssl crt /tls/webhook
        option http-buffer-request
        http-request set-var(txn.uid) req.body,json_query('$.request.uid')
        http-request set-var(txn.allowed) str(true)
        acl is_large req.body,json_query('$.request.object.spec.size','int') -m int gt 10
        http-request set-var(txn.allowed) str(false) if is_large
        http-request return status 200 content-type application/json lf-file /config/review.json
  review.json: |
    {"apiVersion": "admission.k8s.io/v1", "kind": "AdmissionReview", "response": {"uid": "%[var(txn.uid)]",
     "allowed": %[var(txn.allowed)], "status": {"message": "a widget is at most of size 10"}}}
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: webhook, namespace: sample }
spec:
  replicas: 2
  selector: { matchLabels: { app: webhook } }
  template:
    metadata: { labels: { app: webhook } }
    spec:
      terminationGracePeriodSeconds: 1
      volumes:
        - { name: config, configMap: { name: webhook } }
        - name: tls
          secret:
            secretName: webhook
            items: [{ key: tls.crt, path: webhook }, { key: tls.key, path: webhook.key }]
      containers:
        - name: webhook
          image: lab.local/webhook:1.0
          command: [haproxy, -db, -f, /config/haproxy.cfg]
          volumeMounts: [{ name: config, mountPath: /config }, { name: tls, mountPath: /tls }]
---
apiVersion: v1
kind: Service
metadata: { name: webhook, namespace: sample }
spec:
  selector: { app: webhook }
  ports: [{ port: 443, targetPort: 8443 }]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: { name: widgets.sample.lab }
webhooks:
  - name: widgets.sample.lab
    admissionReviewVersions: [v1]
    sideEffects: None
    failurePolicy: Fail
    timeoutSeconds: 5
    clientConfig:
      service: { name: webhook, namespace: sample }
      caBundle: "@CERTIFICATE@"
    rules:
      - { apiGroups: [sample.lab], apiVersions: [v1], resources: [widgets], operations: [CREATE, UPDATE] }
