format: 1
runbook: node-remove
summary: Drain a master or worker, and remove it from the cluster.
group: nodes
useWhen: You no longer need a node, or it is lost and will not be replaced.
impact: >-
  The node's pods move to other nodes. Its certificates and Kubernetes configuration are deleted. It takes about a minute, plus
  the drain.
description: Drains the node, removes it from etcd, the API and the load balancers, and cleans the host.
prerequisites:
  - The host is still in the inventory, and the API works.
  - To remove a master, the cluster has more than two.
instead:
  - if: a new host takes the place of a lost master
    run: master-replace
examples:
  - purpose: Remove a worker.
    flags: "--host worker3"
  - purpose: Remove a worker that is lost.
    flags: "--host worker3 --dead"
failures:
  - code: 4
    cause: You gave `--dead`, but the kubelet still reports.
    fix: Start again without `--dead`.
  - code: 10
    cause: The host does not answer.
    fix: Bring it back. If it is lost, add `--dead`.
  - code: 14
    cause: A PodDisruptionBudget blocks a drain.
    fix: Add replicas or relax the PodDisruptionBudget, then run `rollbook resume RUN`.
  - code: 14
    cause: No other node has room for the evicted pods.
    fix: Make room and run `rollbook resume RUN`, or abandon the run and start again with `--no-wait-for-pods`.
rollback: Until the Node is deleted, `rollbook abandon RUN` puts it back. After that, use `node-join`.
seeAlso: Docs/Nodes.md

needs: [kubeadm, manage-nodes]

inputs:
  host:
    type: host
    among: masters:workers
    removesHost: true
    required: true
    summary: The master or worker.
  dead:
    type: boolean
    default: false
    leavesOut: host
    summary: The host is lost. It is neither drained nor cleaned.
  drainTimeout:
    shared: true
  deleteLocalData:
    shared: true
  allowUnmanaged:
    shared: true
  abandonVolumes:
    type: boolean
    default: false
    summary: Continue although a PersistentVolume in use exists only on this node. Also add `--no-wait-for-pods`.
  waitForPods:
    type: boolean
    default: true
    summary: Continue even if the evicted pods do not run elsewhere.

stages:
  - name: Watch what clients notice
    purpose: preparation
    on: controller
    steps:
      - { uses: availability.measure, with: { except: "${inputs.host}", limit: 1h } }

  - name: Move its pods
    on: "${inputs.host}"
    steps:
      # Only the conditions of hooks: the host never comes back, so nothing would undo their `before` commands.
      - uses: hook.wait
      - uses: loadBalancer.drain-ingress
      - uses: node.drain
        with: { timeout: "${inputs.drainTimeout}", deleteLocalData: "${inputs.deleteLocalData}", allowUnmanaged: "${inputs.allowUnmanaged}", required: false }

  # Until the Node is deleted, abandoning the run gives these pods their place back.
  - name: Its pods run elsewhere
    when: "${inputs.waitForPods}"
    on: controller
    gate: [kubernetes.workloads]

  - name: Move its clients
    on: "${inputs.host}:&masters"
    steps:
      - { uses: loadBalancer.drain-backend, with: { required: false, others: 1 } }
      - { uses: etcd.move-leader, with: { atItsTurn: true } }

  - name: Out of etcd and the API
    on: controller
    steps:
      - { uses: node.forget, with: { host: "${inputs.host}", drained: true, abandonVolumes: "${inputs.abandonVolumes}" } }

  - name: Clean the host
    on: "${inputs.host}"
    steps:
      - uses: node.reset
      # From now on the health checks keep clients away, until a node is at this address again.
      - { uses: loadBalancer.enable-ingress, with: { wait: false } }

  - name: Out of the load balancers
    on: loadBalancers
    serial: 1
    compareHealth: true
    steps:
      - { uses: loadBalancer.configure-proxy, with: { serversOnly: true, leaving: "${inputs.host}" } }
      - { uses: loadBalancer.configure-ingress, with: { serversOnly: true, leaving: "${inputs.host}" } }

  - name: What clients noticed
    purpose: preparation
    on: controller
    steps:
      - uses: availability.report
