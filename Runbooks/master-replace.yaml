# The old member leaves etcd first, so that quorum never counts a dead voter and a new one together.
format: 1
runbook: master-replace
summary: Replace a lost master with a new or reinstalled host.
group: recovery
useWhen: One master is lost or was reinstalled, and the others work.
impact: No outage, and no data is lost. It takes about 2 minutes on a small cluster.
description: >-
  Prepares the new host. Removes the old etcd member and the old Node, with its labels and taints. Joins the new host,
  updates the load balancers, and checks the new host's pod network.
prerequisites:
  - The inventory has the new host in place of the old one, under the same name or another.
  - The new host has no files of any cluster.
  - The other masters are healthy.
instead:
  - if: only the data of the master's etcd is lost
    run: etcd-member-replace
  - if: all masters are lost
    run: control-plane-rebuild
  - if: the old master still works
    run: node-remove
examples:
  - purpose: Replace master2.
    flags: "--host master2"
failures:
  - code: 4
    cause: The old master is still Ready.
    fix: Wait until it is NotReady, or use `node-remove`.
  - code: 11
    cause: The reinstalled host has a new host key.
    fix: Run `rollbook hosts scan`, compare the key, and run `rollbook hosts trust`.
  - code: 5
    cause: kubeadm failed. If it had added an etcd learner, that learner is removed.
    fix: Fix the cause, then run `rollbook resume RUN --retry STEP`. The step first cleans up its own attempt.
  - code: 14
    cause: The new master is not Ready, or its pods do not reach other nodes, a Service or DNS.
    fix: Fix the cause that the message names, then run `rollbook resume RUN`.
rollback: None, once the old member is removed.
seeAlso: Docs/Nodes.md

needs: [kubeadm, manage-nodes, ca-key]

inputs:
  host:
    type: host
    among: masters
    mayBeGone: true
    formerly: old
    required: true
    summary: The name of the master that is lost.
  ignorePreflightErrors:
    shared: true
  repository:
    shared: true
    summary: A mirror of the Kubernetes packages, for a host with another package manager than the masters.
  acceptLoss:
    shared: true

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

  - name: kube-vip
    on: masters
    steps:
      - { uses: kubevip.install, with: { joining: true } }

  - name: Load balancers
    on: loadBalancers
    serial: 1
    compareHealth: true
    steps:
      - { uses: loadBalancer.configure-proxy, with: { serversOnly: true, replaced: "${inputs.host}" } }
      - { uses: loadBalancer.configure-ingress, with: { serversOnly: true } }

  - name: Pod network of the new master
    on: masters
    steps:
      - { uses: network.prove, with: { joining: true } }

  - name: What clients noticed
    purpose: preparation
    on: controller
    steps:
      - uses: availability.report
