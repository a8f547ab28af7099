# The components are restarted because they keep the client certificates that they started with.
format: 1
runbook: certificates-renew
summary: Renew certificates before they expire, one master at a time.
group: certificates
useWhen: Certificates expire soon. You can run it every night, because it does nothing until one is due.
impact: The API stays up. Clients reconnect their watches when an API server restarts. It takes 1 to 2 minutes for each master.
description: >-
  Takes a master out of the load balancers, and renews the certificates that kubeadm manages. Restarts etcd, the API server, the
  controller manager and the scheduler one by one, and puts the master back.
prerequisites:
  - The masters have kubeadm and the keys of the CAs.
instead:
  - if: certificates have already expired
    run: certificates-recover
  - if: an external CA signs your certificates
    run: certificates-request
  - if: a CA expires soon
    run: ca-rotate
examples:
  - purpose: Show which certificate expires first.
    flags: "--dry-run --verbose"
  - purpose: Renew what expires within 60 days.
    flags: "--within 60d"
failures:
  - code: 4
    cause: A host's clock is behind its certificates.
    fix: Set the clock first.
  - code: [5, 14]
    cause: A component did not start with its new certificate. The master stays out of the load balancers.
    fix: Read its log on the host, then run the command that the message names.
rollback: >-
  Not needed, because old and new certificates are both valid. The old files are in `/var/lib/rollbook-host/certificates/RUN`.
seeAlso: Docs/Certificates.md

needs: [kubeadm]

inputs:
  within:
    type: duration
    default: 30d
    summary: Renew only on masters where a certificate expires within this time.
  names:
    type: strings
    choices:
      - apiserver
      - apiserver-kubelet-client
      - apiserver-etcd-client
      - front-proxy-client
      - etcd-server
      - etcd-peer
      - etcd-healthcheck-client
      - admin.conf
      - super-admin.conf
      - controller-manager.conf
      - scheduler.conf
    default: []
    flag: certificates
    summary: Renew only these, by kubeadm's names; by default, all.

stages:
  # A certificate that is issued by a wrong clock is rejected by the other hosts.
  - name: Ready
    on: controller
    require:
      - { uses: preflight.ready, with: { checks: [time] } }
      - controlplane.ready
      - controlplane.alike
      - etcd.quorum
      - ca.settled

  - name: Certificates of an external etcd
    on: etcd:!masters
    serial: 1
    compareHealth: true
    steps:
      - { uses: certificates.renew-etcd, with: { within: "${inputs.within}", names: "${inputs.names}" } }
    gate: [etcd.quorum]

  - name: Certificates
    on: masters
    takeOut: [api, etcd]
    steps:
      - { uses: certificates.renew, with: { within: "${inputs.within}", names: "${inputs.names}" } }
      - { uses: certificates.etcd-client, with: { within: "${inputs.within}", names: "${inputs.names}" } }

  - name: Certificates of other hosts
    on: all:!masters:!etcd
    steps:
      - uses: certificates.review
