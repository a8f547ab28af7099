# Installs security updates, upgrades the container runtime, and reboots where that is needed. A host is drained before anything on it
# restarts; one with nothing to do is not touched; one that does not come back stops the run.
format: 1
runbook: host-maintenance
summary: Patch all hosts and reboot those that need it, while the cluster keeps serving.
inputs:
  between:
    type: string
    default: ""
    summary: "a daily window, such as 22:00-05:00, in the inventory's time zone"
  needs:
    type: duration
    default: 30m
    summary: the part of the window that must be left to start a host
  rebootTimeout:
    type: duration
    default: 15m
    summary: how long a host may take to come back
  drainTimeout:
    type: duration
    default: 10m
    summary: how long the pods of one node may take to leave
  deleteLocalData:
    type: boolean
    default: false
    summary: "true: evict pods with emptyDir volumes too; the data in these volumes is lost"
  allowUnmanaged:
    type: boolean
    default: false
    summary: "true: delete pods that have no controller to recreate them"
stages:
  - name: Masters
    on: masters
    serial: 1
    require: [controlplane.ready, etcd.healthy]
    steps:
      - { uses: window.open, with: { between: "${inputs.between}", needs: "${inputs.needs}" } }
      - uses: loadBalancer.drain-backend
      - { uses: etcd.move-leader, with: { atItsTurn: true } }
      - uses: node.cordon
      - { uses: node.drain, with: { timeout: "${inputs.drainTimeout}", deleteLocalData: "${inputs.deleteLocalData}", allowUnmanaged: "${inputs.allowUnmanaged}" } }
      - uses: loadBalancer.release-vip
      - uses: host.patch
      - { uses: reboot, with: { ifNeeded: true, timeout: "${inputs.rebootTimeout}" } }
      - uses: loadBalancer.offer-vip
      - { uses: loadBalancer.enable-backend, with: { timeout: "${inputs.rebootTimeout}" } }
      - uses: node.uncordon
    gate: [node.ready, controlplane.ready, etcd.healthy]

  # One at a time, because of what else they are.
  - name: Workers with etcd or a load balancer
    on: etcd:loadBalancers:&workers
    serial: 1
    require: [etcd.healthy]
    steps:
      - { uses: window.open, with: { between: "${inputs.between}", needs: "${inputs.needs}" } }
      - uses: node.cordon
      - { uses: node.drain, with: { timeout: "${inputs.drainTimeout}", deleteLocalData: "${inputs.deleteLocalData}", allowUnmanaged: "${inputs.allowUnmanaged}" } }
      - uses: loadBalancer.release-vip
      - uses: host.patch
      - { uses: reboot, with: { ifNeeded: true, timeout: "${inputs.rebootTimeout}" } }
      - uses: loadBalancer.offer-vip
      - uses: node.uncordon
    gate: [node.ready, kubernetes.workloads, etcd.healthy]

  - name: Workers
    on: workers:!etcd:!loadBalancers
    serial: [1, 20%]
    per: group
    steps:
      - { uses: window.open, with: { between: "${inputs.between}", needs: "${inputs.needs}" } }
      - uses: node.cordon
      - { uses: node.drain, with: { timeout: "${inputs.drainTimeout}", deleteLocalData: "${inputs.deleteLocalData}", allowUnmanaged: "${inputs.allowUnmanaged}" } }
      - uses: host.patch
      - { uses: reboot, with: { ifNeeded: true, timeout: "${inputs.rebootTimeout}" } }
      - uses: node.uncordon
    gate: [node.ready, kubernetes.workloads]

  - name: etcd hosts
    on: etcd:!masters:!workers
    serial: 1
    require: [etcd.healthy]
    steps:
      - { uses: window.open, with: { between: "${inputs.between}", needs: "${inputs.needs}" } }
      - { uses: etcd.move-leader, with: { atItsTurn: true } }
      - uses: loadBalancer.release-vip
      - uses: host.patch
      - { uses: reboot, with: { ifNeeded: true, timeout: "${inputs.rebootTimeout}" } }
      - uses: loadBalancer.offer-vip
    gate: [etcd.healthy]

  - name: Load balancers
    on: loadBalancers:!masters:!workers:!etcd
    serial: 1
    steps:
      - { uses: window.open, with: { between: "${inputs.between}", needs: "${inputs.needs}" } }
      - uses: loadBalancer.release-vip
      - uses: host.patch
      - { uses: reboot, with: { ifNeeded: true, timeout: "${inputs.rebootTimeout}" } }
      - uses: loadBalancer.offer-vip
    gate: [loadBalancer.vip-held]
