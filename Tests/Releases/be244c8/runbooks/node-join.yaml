# Joins every host that is in the inventory and not in the cluster, with the cluster's own version, repository and registry.
format: 1
runbook: node-join
summary: Join the masters and workers of the inventory that are not in the cluster yet.
inputs:
  ignorePreflightErrors:
    type: strings
    default: []
    summary: kubeadm's own checks that may fail
stages:
  # Only where a single master gets company.
  - name: One address for all masters
    on: masters
    require: [ca.settled]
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
      - uses: node.prepare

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
