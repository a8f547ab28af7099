# Preflight: every host as Kubernetes needs it, or the exact reason why not. `rollbook plan preflight` only looks.
# Each check is a stage of its own, so that one that fails on a host does not keep the others from being made.
format: 1
runbook: preflight
summary: Check every host for what Kubernetes needs, and mend what can be mended safely.
inputs:
  fix:
    type: boolean
    default: true
    summary: "false: only look, also in a run"
  version:
    type: string
    default: ""
    summary: "the Kubernetes version that is to be installed next: whether it can be had is looked at"
  measureDisk:
    type: boolean
    default: false
    summary: "true: a run writes and syncs beside etcd's data, for 5 s at most, to find out how fast its disk is"
stages:
  - name: Root
    on: all
    onFailure: continue
    steps:
      - { uses: preflight.sudo, with: { fix: "${inputs.fix}" } }

  - name: Identity
    on: all
    onFailure: continue
    steps:
      - { uses: preflight.identity }

  - name: Operating system
    on: all
    onFailure: continue
    steps:
      - { uses: preflight.os, with: { fix: "${inputs.fix}" } }

  - name: Processors and memory
    on: all
    onFailure: continue
    steps:
      - { uses: preflight.hardware, with: { fix: "${inputs.fix}" } }

  - name: Clocks
    on: all
    onFailure: continue
    steps:
      - { uses: preflight.time }

  - name: Package manager
    on: all
    onFailure: continue
    steps:
      - { uses: preflight.packages, with: { fix: "${inputs.fix}" } }

  - name: Package repository
    on: all
    onFailure: continue
    steps:
      - { uses: preflight.repository, with: { version: "${inputs.version}" } }

  - name: Disk space
    on: all
    onFailure: continue
    steps:
      - { uses: preflight.disk, with: { fix: "${inputs.fix}" } }

  - name: Speed of etcd's disk
    on: etcd
    onFailure: continue
    steps:
      - { uses: preflight.etcd-disk, with: { measure: "${inputs.measureDisk}" } }

  - name: Swap
    on: all
    onFailure: continue
    steps:
      - { uses: preflight.swap, with: { fix: "${inputs.fix}" } }

  # The bridge's settings exist only once br_netfilter is loaded.
  - name: Kernel modules
    on: all
    onFailure: continue
    steps:
      - { uses: preflight.modules, with: { fix: "${inputs.fix}" } }

  - name: Kernel settings
    on: all
    onFailure: continue
    steps:
      - { uses: preflight.sysctl, with: { fix: "${inputs.fix}" } }

  - name: Container runtime
    on: all
    onFailure: continue
    steps:
      - { uses: preflight.runtime }

  - name: Versions
    on: all
    onFailure: continue
    steps:
      - { uses: preflight.versions }

  - name: Name resolution
    on: all
    onFailure: continue
    steps:
      - { uses: preflight.resolution }

  - name: Firewall and access control
    on: all
    onFailure: continue
    steps:
      - { uses: preflight.firewall, with: { fix: "${inputs.fix}" } }

  - name: Ports
    on: all
    onFailure: continue
    steps:
      - { uses: preflight.ports }

  - name: From host to host
    on: all
    onFailure: continue
    steps:
      - { uses: preflight.reachability }

  - name: VIP
    on: all
    onFailure: continue
    steps:
      - { uses: preflight.vip }

  - name: Load balancers
    on: all
    onFailure: continue
    steps:
      - { uses: preflight.load-balancer }

  - name: Certificates
    on: all
    onFailure: continue
    steps:
      - { uses: preflight.certificates }
