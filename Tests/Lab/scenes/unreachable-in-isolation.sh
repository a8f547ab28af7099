# shellcheck shell=sh
# On a master: a CRD with a conversion webhook, an aggregated API, and a webhook that refuses every write of an API server's start.
# An API server puts this role back when it starts.
kubectl --kubeconfig /etc/kubernetes/admin.conf delete clusterrole system:heapster
kubectl --kubeconfig /etc/kubernetes/admin.conf apply -f - <<'OBJECTS'
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: gears.lab.example }
spec:
  group: lab.example
  scope: Cluster
  names: { plural: gears, kind: Gear }
  versions:
    - { name: v1, served: true, storage: false, schema: { openAPIV3Schema: { type: object } } }
    - { name: v2, served: true, storage: true, schema: { openAPIV3Schema: { type: object } } }
  conversion:
    strategy: Webhook
    webhook: { conversionReviewVersions: [v1], clientConfig: { service: { namespace: sample, name: absent } } }
---
apiVersion: apiregistration.k8s.io/v1
kind: APIService
metadata: { name: v1.absent.lab.example }
spec:
  group: absent.lab.example
  version: v1
  groupPriorityMinimum: 100
  versionPriority: 100
  insecureSkipTLSVerify: true
  service: { namespace: sample, name: absent }
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: { name: absent }
webhooks:
  - name: absent.lab.example
    admissionReviewVersions: [v1]
    sideEffects: None
    failurePolicy: Fail
    clientConfig: { service: { namespace: sample, name: absent } }
    rules: [{ apiGroups: [rbac.authorization.k8s.io], apiVersions: ["*"], operations: ["*"], resources: ["*"] }]
OBJECTS
