# Renews the certificates that kubeadm manages, on one master after another, while clients go on: `rollbook run certificates-renew`.
# Nothing is done on a master whose certificates are all good for longer than `within`, so it may run every night; the plan tells when it
# will be due.
#
# A master is out of the load balancers meanwhile, for its API server and the etcd below it are restarted: clients keep the certificate that
# they began with. The old files stay on the master, in /var/lib/rollbook-host/certificates/RUN.
format: 1
runbook: certificates-renew
summary: Renew certificates before they expire, one master at a time, without interrupting clients.
inputs:
  within:
    type: duration
    default: 30d
    summary: "only where a certificate ends within this time"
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
    summary: "only these, as kubeadm calls them: apiserver, admin.conf and so on; none for all"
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
