# Makes the API servers, and kubeadm-config, list exactly the inventory's members of an external etcd.
format: 1
runbook: etcd-endpoints
summary: Point the API servers at the members of an external etcd, one master at a time.
stages:
  - name: Members of etcd
    on: masters
    takeOut: [api]
    steps:
      - uses: etcd.endpoints
