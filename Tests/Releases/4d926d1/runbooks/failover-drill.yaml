# Takes one thing away at a time, and measures what clients notice. Each host arms its own way back before the fault, and no fault starts
# before the cluster is whole again. The budget is in `drills:` of the inventory.
format: 1
runbook: failover-drill
summary: Try the failover with real faults that heal themselves, and measure what clients notice.
inputs:
  faults:
    type: strings
    choices: [proxy, keepalived, holder, apiserver, etcd, kubelet, master]
    default: []
    summary: "proxy, keepalived, holder, apiserver, etcd, kubelet, master; none for all"
  host:
    type: host
    among: masters:etcd
    default: ""
    summary: the master to drill, by default the one that leads etcd
  duration:
    type: duration
    default: 30s
    summary: how long each fault lasts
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
    on: loadBalancers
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
