format: 1
runbook: host-maintenance
summary: Install security updates, and reboot the hosts that need it.
group: maintenance
useWhen: Every month, or when there are security updates.
impact: >-
  The API stays up. Clients reconnect their watches when an API server restarts. Nodes are drained, so their pods move. When the
  VIP moves, clients can notice a gap of a second. A few writes can fail when a member of an external etcd stops. It takes about
  2 minutes for each host, plus its drain, updates and boot.
description: >-
  Installs security updates and patches of the container runtime, and reboots where needed: masters, then workers, etcd hosts
  and load balancers. A host with nothing to do stays in service. A host that does not come back stops the run.
prerequisites:
  - The control plane and all etcd members are healthy.
  - HAProxy has an admin socket.
instead:
  - if: you want a new minor version of containerd
    run: runtime-upgrade
examples:
  - purpose: Patch all hosts.
  - purpose: Patch the workers, only at night.
    flags: "--on workers --between 22:00-05:00"
failures:
  - code: 14
    cause: The maintenance window has closed.
    fix: Run `rollbook resume --runbook host-maintenance` in the next window.
  - code: 14
    cause: A PodDisruptionBudget blocks a drain.
    fix: Add replicas or relax the PodDisruptionBudget, then run `rollbook resume RUN`.
  - code: [5, 6, 14]
    cause: An update or a reboot failed. That host stays out of service, and later hosts are unchanged.
    fix: Look at its console, then run the command that the message names.
rollback: "`rollbook abandon RUN` puts the host back into service. Packages are not downgraded."
seeAlso: Docs/Nodes.md

needs: [kubeadm]

inputs:
  between:
    shared: true
  needs:
    shared: true
  rebootTimeout:
    type: duration
    default: 15m
    summary: How long a host may take to come back after a reboot.
  drainTimeout:
    shared: true
  deleteLocalData:
    shared: true
  allowUnmanaged:
    shared: true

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
