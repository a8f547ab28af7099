format: 1
runbook: failover-drill
summary: Test the failover with real faults, and measure what clients notice.
group: maintenance
useWhen: Every month, to prove that the cluster survives the loss of a host.
impact: The faults are real. Clients can notice gaps of some seconds. It takes about a minute for each fault.
description: >-
  Causes one fault at a time, and measures the gap against the limits in `drills:` of the inventory. The next fault starts only
  when the cluster is healthy again.
prerequisites:
  - The cluster can survive the loss of that part, and has a VIP.
  - The masters have python3. Hosts that are cut off have nft.
examples:
  - purpose: Try all faults.
  - purpose: Stop only the proxy and one API server.
    flags: "--faults proxy,apiserver --duration 20s"
failures:
  - code: 4
    cause: The cluster would not survive the fault.
    fix: Run `rollbook health`.
  - code: 13
    cause: A gap was longer than its limit.
    fix: Read the gaps with `rollbook show RUN`, and check the timings of the load balancers.
rollback: Not needed. Each host ends its fault with a timer, even if Rollbook is stopped.
seeAlso: Docs/Drills.md

needs: [kubeadm, vip]
compareHealth: true

inputs:
  faults:
    type: strings
    choices: [proxy, keepalived, holder, apiserver, etcd, kubelet, master]
    default: []
    summary: The faults to cause; by default, all.
  host:
    type: host
    among: masters:etcd
    default: ""
    summary: The master to test; by default, etcd's leader.
  duration:
    type: duration
    default: 30s
    summary: How long each fault lasts.

stages:
  - name: The proxy stops
    on: loadBalancers
    serial: 1
    steps:
      - { uses: drill.fault, with: { fault: proxy, only: "${inputs.faults}", duration: "${inputs.duration}" } }

  - name: keepalived stops
    on: loadBalancers
    serial: 1
    steps:
      - { uses: drill.fault, with: { fault: keepalived, only: "${inputs.faults}", duration: "${inputs.duration}" } }

  - name: The VIP's holder is cut off
    on: loadBalancers:masters
    serial: 1
    steps:
      - { uses: drill.fault, with: { fault: holder, only: "${inputs.faults}", duration: "${inputs.duration}" } }

  - name: An API server dies
    on: masters
    serial: 1
    steps:
      - { uses: drill.fault, with: { fault: apiserver, only: "${inputs.faults}", host: "${inputs.host}", duration: "${inputs.duration}" } }

  - name: An etcd member dies
    on: etcd
    serial: 1
    steps:
      - { uses: drill.fault, with: { fault: etcd, only: "${inputs.faults}", host: "${inputs.host}", duration: "${inputs.duration}" } }

  - name: A kubelet stops
    on: masters
    serial: 1
    steps:
      - { uses: drill.fault, with: { fault: kubelet, only: "${inputs.faults}", host: "${inputs.host}", duration: "${inputs.duration}" } }

  - name: A master is cut off
    on: masters
    serial: 1
    steps:
      - { uses: drill.fault, with: { fault: master, only: "${inputs.faults}", host: "${inputs.host}", duration: "${inputs.duration}" } }

  - name: Verdict
    on: controller
    onFailure: continue
    steps:
      - uses: drill.judge
