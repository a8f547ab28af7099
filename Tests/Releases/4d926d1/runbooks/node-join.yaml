# Joins every host that is in the inventory and not in the cluster, with the cluster's own version, repository and registry.
format: 1
runbook: node-join
summary: Join the masters and workers of the inventory that are not in the cluster yet.
inputs:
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
  # Only where a single master gets company.
  - name: One address for all masters
    on: masters
    require:
      - ca.settled
      - { uses: kubeadm.keeps-settings, with: { acceptLoss: "${inputs.acceptLoss}" } }
    steps:
      - uses: cluster.adopt-endpoint

  - name: Workers use that address
    on: workers
    serial: [1, 25%]
    steps:
      - uses: cluster.adopt-endpoint

  - name: Prepare the new hosts
    on: masters:workers
    steps:
      - { uses: node.prepare, with: { repository: "${inputs.repository}" } }

  - name: Watch what clients notice
    purpose: preparation
    on: controller
    steps:
      - { uses: availability.measure, with: { limit: 1h } }

  - name: Masters
    on: masters
    serial: 1
    steps:
      - { uses: node.join, with: { ignorePreflightErrors: "${inputs.ignorePreflightErrors}" } }

  - name: Workers
    on: workers
    parallel: 10
    steps:
      - { uses: node.join, with: { ignorePreflightErrors: "${inputs.ignorePreflightErrors}" } }

  - name: Everything is ready
    on: masters:workers
    gate: [node.ready, controlplane.ready]

  - name: Load balancers
    on: loadBalancers
    serial: 1
    steps:
      - { uses: loadBalancer.configure-proxy, with: { serversOnly: true } }
      - { uses: loadBalancer.configure-ingress, with: { serversOnly: true } }

  - name: What clients noticed
    purpose: preparation
    on: controller
    steps:
      - uses: availability.report
