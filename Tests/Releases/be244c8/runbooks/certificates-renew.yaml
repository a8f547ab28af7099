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
    default: []
    summary: "only these, as kubeadm calls them: apiserver, admin.conf and so on; none for all"
stages:
  # A certificate that is issued by a wrong clock is rejected by the other hosts.
  - name: Ready
    on: controller
    require:
      - { uses: preflight.ready, with: { checks: [time] } }
      - controlplane.ready
      - etcd.quorum
      - ca.settled

  - name: Watch what clients notice
    purpose: preparation
    on: masters[0]
    steps:
      - uses: availability.measure

  # Two masters must never be out of the load balancers.
  - name: Masters that an earlier run left drained
    on: masters
    serial: 1
    steps:
      - { uses: loadBalancer.enable-backend, with: { leftBehind: true, required: false } }

  - name: Certificates
    on: masters
    serial: 1
    steps:
      - { uses: loadBalancer.drain-backend, with: { required: false } }
      - { uses: etcd.move-leader, with: { atItsTurn: true } }
      - { uses: certificates.renew, with: { within: "${inputs.within}", names: "${inputs.names}" } }
      - { uses: loadBalancer.enable-backend, with: { required: false } }
    gate:
      - controlplane.ready
      - etcd.healthy

  - name: What clients noticed
    purpose: preparation
    on: masters[0]
    steps:
      - uses: availability.report

  - name: Certificates of other hosts
    on: all:!masters
    steps:
      - uses: certificates.review
