# For a new cluster: the audit log of the founding documents, OIDC, and what hosts in containers need.
format: 1
apiServer:
  flags:
    audit-log-path: /var/log/api/audit.log
    audit-log-maxage: 30
    audit-log-maxbackup: 3
    audit-log-maxsize: 100
    oidc-issuer-url: https://id.example
    oidc-client-id: kubernetes
  volumes: [{ name: log, hostPath: /var/log/api, readOnly: false }]
etcd:
  flags: { quota-backend-bytes: 4294967296 }
kubelet:
  set: { localStorageCapacityIsolation: false }
kubeProxy:
  set:
    conntrack: { maxPerCore: 0, tcpEstablishedTimeout: 0s, tcpCloseWaitTimeout: 0s }
    oomScoreAdj: 0
