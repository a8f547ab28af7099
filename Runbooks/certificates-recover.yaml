format: 1
runbook: certificates-recover
summary: Repair a cluster whose certificates have expired or are damaged.
group: recovery
useWhen: "You see `x509: certificate has expired`, or a certificate file is damaged."
impact: >-
  No data is lost. Only components that cannot work are restarted, and their kubelet. It takes about a minute on a small
  cluster.
description: Corrects clocks, and replaces certificates and CAs that have expired or are damaged. It needs SSH, but no API.
prerequisites:
  - The masters have kubeadm.
  - The masters, or a backup, have the keys of the CAs.
instead:
  - if: the certificates are still valid
    run: certificates-renew
examples:
  - purpose: Repair all nodes.
  - purpose: Use certificates that an external CA has signed.
    flags: "--folder requests"
failures:
  - code: 4
    cause: A synchronised clock differs from this machine's.
    fix: Check this machine's clock.
  - code: 4
    cause: The key of the CA is missing.
    fix: Get signed certificates with `certificates-request`, and add `--folder`.
  - code: 10
    cause: A host is down.
    fix: Add `--without HOST`.
  - code: 13
    cause: The masters are repaired, but a worker is not.
    fix: Start again when that worker answers.
  - code: 14
    cause: A node is not Ready.
    fix: Fix the cause that the message names, then run `rollbook resume RUN`.
  - code: 13
    cause: All steps are done, but the cluster or a repaired host does not work.
    fix: Run `rollbook health`, and fix what it names.
rollback: Not needed. The old files are in `/var/lib/rollbook-host/certificates/RUN`.
seeAlso: Docs/Certificates.md

needs: [kubeadm]
recovery: true

inputs:
  names:
    shared: true
  identity:
    shared: true
  folder:
    type: folder
    default: ""
    summary: "For an external CA: the folder of `certificates-request`, with the signed certificates."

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
