# Brings a cluster back whose certificates have expired or are damaged. It needs SSH only, and changes only what cannot work.
format: 1
runbook: certificates-recover
summary: Bring the cluster back after certificates have expired or were damaged.
inputs:
  names:
    type: strings
    default: []
    summary: more names or addresses that the API servers' certificates must have
  identity:
    type: file
    default: ""
    summary: the age identity file on the controller, for an encrypted backup
  folder:
    type: folder
    default: ""
    summary: for an external CA, the folder of certificates-request, with the signed certificates
stages:
  # First, so that no certificate is issued by a wrong clock.
  - name: Clocks
    on: masters:workers:etcd
    steps:
      - uses: clock.set

  - name: Damaged files
    on: masters
    steps:
      - { uses: certificates.restore, with: { identity: "${inputs.identity}" } }

  - name: Authorities
    on: masters
    serial: 1
    steps:
      - uses: certificates.recover-authorities

  - name: External etcd
    on: etcd:!masters
    steps:
      - uses: certificates.recover-etcd

  # The kubelet comes first, because it restarts the others.
  - name: Control plane
    on: masters
    steps:
      - { uses: kubelet.recover, with: { folder: "${inputs.folder}" } }
      - uses: certificates.recover-etcd-client
      - { uses: certificates.recover, with: { names: "${inputs.names}", folder: "${inputs.folder}" } }

  - name: Workers
    on: workers
    onFailure: continue
    steps:
      - { uses: kubelet.recover, with: { folder: "${inputs.folder}" } }
    gate: [node.ready]

  - name: Publish the authorities
    purpose: preparation
    on: masters
    steps:
      - uses: ca.publish
    gate: [node.ready, controlplane.ready]
