# Applied last: it needs its CRD, and the webhook's consent.
apiVersion: sample.lab/v1
kind: Widget
metadata: { name: first, namespace: sample }
spec: { size: 3 }
