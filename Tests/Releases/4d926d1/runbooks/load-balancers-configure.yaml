# Configures the API's part of HAProxy or nginx, the ingress and keepalived from the inventory. Everything else in their files stays. The standby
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
    type: file
    default: ""
    summary: a template of your own for HAProxy or nginx
  keepalived:
    type: file
    default: ""
    summary: a template of your own for keepalived
  metrics:
    type: choice
    choices: [add, remove]
    default: ""
    summary: "add or remove HAProxy's exporter for Prometheus, with a read-only statistics page"
  metricsPort:
    type: integer
    minimum: 1
    default: 8405
    summary: their port
stages:
  - name: What carries the VIP
    on: controller
    steps:
      - uses: loadBalancer.review

  - name: Programs
    on: loadBalancers
    steps:
      - uses: loadBalancer.install

  - name: Watch what clients notice
    purpose: preparation
    on: controller
    steps:
      - { uses: availability.measure, with: { limit: 1h } }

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

  - name: Ingress
    on: loadBalancers
    serial: 1
    steps:
      - { uses: loadBalancer.configure-ingress, with: { overwrite: "${inputs.overwrite}" } }

  - name: Metrics
    when: "${inputs.metrics}"
    on: loadBalancers
    serial: 1
    steps:
      - { uses: loadBalancer.configure-metrics, with: { metrics: "${inputs.metrics}", port: "${inputs.metricsPort}" } }

  - name: What clients noticed
    purpose: preparation
    on: controller
    steps:
      - uses: availability.report
