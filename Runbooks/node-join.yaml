format: 1
runbook: node-join
summary: Join the new masters and workers of the inventory to the cluster.
group: nodes
useWhen: You have added hosts to the inventory.
impact: >-
  Clients notice nothing. A new master also becomes an etcd member, unless etcd is external. It takes 1 to 2 minutes, plus the
  downloads.
description: >-
  Joins every host that is not in the cluster yet, with the cluster's version, package repository and registry. Checks the pod
  network from each new node. Adds new masters to the load balancers, and new workers to the ingress.
prerequisites:
  - The new hosts have no files of any cluster.
  - For a new master, all etcd members are healthy voters.
  - No CA rotation is in progress.
instead:
  - if: the new host replaces a lost master
    run: master-replace
examples:
  - purpose: Join all new hosts.
  - purpose: Join only worker3.
    flags: "--on worker3"
failures:
  - code: 4
    cause: A host has files of a cluster, or an old member or Node has its name.
    fix: Run the command that the message names.
  - code: 5
    cause: kubeadm failed. If it had added an etcd learner, that learner is removed.
    fix: Fix the cause, then run `rollbook resume RUN --retry STEP`. The step first cleans up its own attempt.
  - code: 14
    cause: A new node is not Ready, or its pods do not reach other nodes, a Service or DNS.
    fix: Fix the cause that the message names, then run `rollbook resume RUN`.
rollback: Use `node-remove`.
seeAlso: Docs/Nodes.md

needs: [kubeadm, manage-nodes, ca-key]

inputs:
  ignorePreflightErrors:
    shared: true
  repository:
    shared: true
    summary: A mirror of the Kubernetes packages, for hosts with another package manager than the masters.
  acceptLoss:
    shared: true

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
    compareHealth: true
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
    compareHealth: true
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

  - name: kube-vip
    on: masters
    steps:
      - { uses: kubevip.install, with: { joining: true } }

  # Before the ingress sends clients to a new worker.
  - name: Pod network of the new nodes
    on: masters:workers
    parallel: 10
    steps:
      - { uses: network.prove, with: { joining: true } }

  - name: Load balancers
    on: loadBalancers
    serial: 1
    compareHealth: true
    steps:
      - { uses: loadBalancer.configure-proxy, with: { serversOnly: true } }
      - { uses: loadBalancer.configure-ingress, with: { serversOnly: true } }

  - name: What clients noticed
    purpose: preparation
    on: controller
    steps:
      - uses: availability.report
