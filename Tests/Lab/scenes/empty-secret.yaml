# As install manifests ship it: a controller puts the keys in later.
apiVersion: v1
kind: Secret
metadata: { name: filled, namespace: demo }
