format: 1
etcd:
  flags: { quota-backend-bytes: 4294967296 }
apiServer:
  flags:
    audit-policy-file: /etc/kubernetes/more/policy.yaml
    oidc-issuer-url: https://id.example
    oidc-client-id: kubernetes
    oidc-username-prefix: "oidc:"
  remove: [audit-log-maxsize]
  volumes: [{ name: more, hostPath: /etc/kubernetes/more }]
  files:
    /etc/kubernetes/more/policy.yaml: |
      apiVersion: audit.k8s.io/v1
      kind: Policy
      rules: [{ level: None }]
scheduler:
  flags: { profiling: false }
