# Takes one master or worker out of the cluster: `--set host=worker3`. For a host that is dead, add `--set dead=true`.
format: 1
runbook: node-remove
summary: Drain a node, take it out of etcd, the API and the load balancers, and clean it.
inputs:
  host:
    type: host
    among: masters:workers
    required: true
    summary: the master or worker; it must still be in the inventory
  dead:
    type: boolean
    default: false
    leavesOut: host
    summary: "true: it does not answer and never will; it is neither drained nor cleaned"
  drainTimeout:
    type: duration
    default: 10m
    summary: how long its pods may take to leave
  deleteLocalData:
    type: boolean
    default: false
    summary: "true: evict pods with emptyDir volumes too; the data in these volumes is lost"
  allowUnmanaged:
    type: boolean
    default: false
    summary: "true: delete pods that have no controller to recreate them"
  abandonVolumes:
    type: boolean
    default: false
    summary: "true: go on although PersistentVolumes in use have their only copy on it; their pods also need waitForPods=false"
  waitForPods:
    type: boolean
    default: true
    summary: "false: go on although its evicted pods do not run elsewhere"
stages:
  - name: Watch what clients notice
    purpose: preparation
    on: controller
    steps:
      - { uses: availability.measure, with: { except: "${inputs.host}", limit: 1h } }

  - name: Move its pods
    on: "${inputs.host}"
    steps:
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
    steps:
      - { uses: loadBalancer.configure-proxy, with: { serversOnly: true, leaving: "${inputs.host}" } }
      - { uses: loadBalancer.configure-ingress, with: { serversOnly: true, leaving: "${inputs.host}" } }

  - name: What clients noticed
    purpose: preparation
    on: controller
    steps:
      - uses: availability.report
