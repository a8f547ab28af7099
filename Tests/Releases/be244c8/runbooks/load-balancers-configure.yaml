# Configures the API's part of HAProxy or nginx, and of keepalived, from the inventory. Everything else in their files stays. The standby
# comes first, so a harmful change is rolled back before a client has seen it.
format: 1
runbook: load-balancers-configure
summary: Configure HAProxy or nginx, and keepalived, from the inventory, with automatic rollback.
inputs:
  overwrite:
    type: boolean
    default: false
    summary: "true: replace what was written or changed by hand"
  proxy:
    type: string
    default: ""
    summary: a template of your own for HAProxy or nginx
  keepalived:
    type: string
    default: ""
    summary: a template of your own for keepalived
stages:
  - name: What carries the VIP
    on: controller
    steps:
      - uses: loadBalancer.review

  - name: Programs
    on: loadBalancers
    steps:
      - uses: loadBalancer.install

  - name: Proxy
    on: loadBalancers
    serial: 1
    steps:
      - { uses: loadBalancer.configure-proxy, with: { template: "${inputs.proxy}", overwrite: "${inputs.overwrite}" } }

  - name: VIP
    on: loadBalancers
    serial: 1
    steps:
      - { uses: loadBalancer.configure-vip, with: { template: "${inputs.keepalived}", overwrite: "${inputs.overwrite}" } }
    gate: [loadBalancer.vip-held]
