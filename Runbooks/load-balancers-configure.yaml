format: 1
runbook: load-balancers-configure
summary: Configure HAProxy or nginx, and keepalived, from the inventory.
group: configuration
useWhen: The load balancers are new, the masters have changed, or `health` reports their configuration.
impact: >-
  Clients notice nothing. The standby load balancer is changed first, so a harmful change is rolled back before clients reach
  it. It takes less than a minute.
description: >-
  Installs what is missing, and writes the configuration for the API and the ingress. All other parts of the files stay.
prerequisites:
  - The inventory has `loadBalancers`, and `cluster.vip` for keepalived.
examples:
  - purpose: Show the changes.
    flags: "--dry-run"
  - purpose: Add HAProxy's exporter for Prometheus.
    flags: "--metrics add"
failures:
  - code: 4
    cause: The new configuration is not valid, or would replace one that was written by hand.
    fix: Fix the template, or add `--overwrite`.
  - code: 5
    cause: A load balancer did not work with the new configuration, and was rolled back.
    fix: Run `rollbook abandon RUN`, fix the cause, and start again.
rollback: "`rollbook abandon RUN` puts the old files back."
seeAlso: Docs/LoadBalancers.md

inputs:
  overwrite:
    type: boolean
    default: false
    summary: Replace configuration that was written or changed by hand.
  proxy:
    type: file
    default: ""
    flag: proxy-template
    summary: Your own template for HAProxy or nginx.
  keepalived:
    type: file
    default: ""
    flag: keepalived-template
    summary: Your own template for keepalived.
  metrics:
    type: choice
    choices: [add, remove]
    default: ""
    summary: Add or remove HAProxy's exporter for Prometheus, with a read-only statistics page.
  metricsPort:
    type: integer
    minimum: 1
    default: 8405
    summary: The port of the exporter.

stages:
  - name: What carries the VIP
    on: controller
    steps:
      - uses: loadBalancer.review

  - name: kube-vip
    on: masters
    steps:
      - uses: kubevip.install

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
    compareHealth: true
    steps:
      - { uses: loadBalancer.configure-proxy, with: { template: "${inputs.proxy}", overwrite: "${inputs.overwrite}" } }

  - name: VIP
    on: loadBalancers
    serial: 1
    compareHealth: true
    steps:
      - { uses: loadBalancer.configure-vip, with: { template: "${inputs.keepalived}", overwrite: "${inputs.overwrite}" } }
    gate: [loadBalancer.vip-held]

  - name: Ingress
    on: loadBalancers
    serial: 1
    compareHealth: true
    steps:
      - { uses: loadBalancer.configure-ingress, with: { overwrite: "${inputs.overwrite}" } }

  - name: Metrics
    when: "${inputs.metrics}"
    on: loadBalancers
    serial: 1
    compareHealth: true
    steps:
      - { uses: loadBalancer.configure-metrics, with: { metrics: "${inputs.metrics}", port: "${inputs.metricsPort}" } }

  - name: What clients noticed
    purpose: preparation
    on: controller
    steps:
      - uses: availability.report
