# Installs security updates, upgrades the container runtime, and reboots where that is needed. A host is drained before anything on it
# restarts; one with nothing to do is not touched; one that does not come back stops the run.
format: 1
runbook: host-maintenance
summary: Patch all hosts and reboot those that need it, while the cluster keeps serving.
inputs:
  between:
    type: window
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
    require: [controlplane.ready, controlplane.alike, etcd.healthy]
    takeOut:
      - api: { required: true, timeout: "${inputs.rebootTimeout}" }
      - etcd
      - pods:
          timeout: "${inputs.drainTimeout}"
          deleteLocalData: "${inputs.deleteLocalData}"
          allowUnmanaged: "${inputs.allowUnmanaged}"
      - vip
    before:
      - { uses: window.open, with: { between: "${inputs.between}", needs: "${inputs.needs}" } }
    steps:
      - uses: host.patch
      - { uses: reboot, with: { ifNeeded: true, timeout: "${inputs.rebootTimeout}" } }

  # One at a time, because of what else they are.
  - name: Workers with etcd or a load balancer
    on: etcd:loadBalancers:&workers
    require: [etcd.healthy]
    takeOut:
      - etcd
      - pods:
          timeout: "${inputs.drainTimeout}"
          deleteLocalData: "${inputs.deleteLocalData}"
          allowUnmanaged: "${inputs.allowUnmanaged}"
      - vip
    before:
      - { uses: window.open, with: { between: "${inputs.between}", needs: "${inputs.needs}" } }
    steps:
      - uses: host.patch
      - { uses: reboot, with: { ifNeeded: true, timeout: "${inputs.rebootTimeout}" } }

  - name: Workers
    on: workers:!etcd:!loadBalancers
    serial: [1, 20%]
    per: group
    takeOut:
      - pods:
          timeout: "${inputs.drainTimeout}"
          deleteLocalData: "${inputs.deleteLocalData}"
          allowUnmanaged: "${inputs.allowUnmanaged}"
    before:
      - { uses: window.open, with: { between: "${inputs.between}", needs: "${inputs.needs}" } }
    steps:
      - uses: host.patch
      - { uses: reboot, with: { ifNeeded: true, timeout: "${inputs.rebootTimeout}" } }

  - name: etcd hosts
    on: etcd:!masters:!workers
    require: [etcd.healthy]
    takeOut: [etcd, vip]
    before:
      - { uses: window.open, with: { between: "${inputs.between}", needs: "${inputs.needs}" } }
    steps:
      - uses: host.patch
      - { uses: reboot, with: { ifNeeded: true, timeout: "${inputs.rebootTimeout}" } }

  - name: Load balancers
    on: loadBalancers:!masters:!workers:!etcd
    takeOut: [vip]
    before:
      - { uses: window.open, with: { between: "${inputs.between}", needs: "${inputs.needs}" } }
    steps:
      - uses: host.patch
      - { uses: reboot, with: { ifNeeded: true, timeout: "${inputs.rebootTimeout}" } }
