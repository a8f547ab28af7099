# Replaces a master that is dead or was reinstalled: `--set host=master1`. The inventory names the new host in its place, under the same
# name or another. The old member leaves etcd first, so that the quorum never counts a dead voter and a new one together.
format: 1
runbook: master-replace
summary: Replace a dead or reinstalled master with a bare host.
inputs:
  host:
    type: host
    among: masters
    mayBeGone: true
    formerly: old
    required: true
    summary: the name of the master that is gone
  ignorePreflightErrors:
    type: strings
    default: []
    summary: kubeadm's own checks that may fail
  repository:
    type: url
    default: ""
    summary: a mirror of the Kubernetes packages, for hosts with another package manager than the masters
  acceptLoss:
    type: strings
    default: []
    summary: settings made by hand that a new master may lack, by the names that the refusal gives
stages:
  - name: Prepare the new host
    on: masters
    require:
      - ca.settled
      - { uses: kubeadm.keeps-settings, with: { acceptLoss: "${inputs.acceptLoss}" } }
    steps:
      - { uses: node.prepare, with: { repository: "${inputs.repository}" } }

  - name: Watch what clients notice
    purpose: preparation
    on: controller
    steps:
      - { uses: availability.measure, with: { except: "${inputs.host}", limit: 1h } }

  - name: Forget the old one
    on: controller
    steps:
      - { uses: node.forget, with: { host: "${inputs.host}" } }

  - name: Join
    on: masters
    serial: 1
    steps:
      - { uses: node.join, with: { ignorePreflightErrors: "${inputs.ignorePreflightErrors}" } }

  - name: Everything is ready
    on: masters
    gate: [node.ready, controlplane.ready, etcd.healthy]

  - name: Load balancers
    on: loadBalancers
    serial: 1
    steps:
      - { uses: loadBalancer.configure-proxy, with: { serversOnly: true, replaced: "${inputs.host}" } }
      - { uses: loadBalancer.configure-ingress, with: { serversOnly: true } }

  - name: What clients noticed
    purpose: preparation
    on: controller
    steps:
      - uses: availability.report
