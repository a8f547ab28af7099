format: 1
runbook: firewall-open
summary: Open the ports that the cluster needs in firewalld and ufw.
group: configuration
useWhen: Hosts run firewalld or ufw, and you are about to create a cluster or join a node.
impact: Rules are only added, and none is removed. It takes seconds.
description: Adds rules for the traffic between the hosts of the inventory and their pods, on hosts where a firewall is on.
prerequisites:
  - For a running cluster, its API works, or the inventory has `cluster.networks.pods`.
examples:
  - purpose: Show each rule.
    flags: "--dry-run --verbose"
  - purpose: Also let an office network reach the API.
    flags: "--clients 192.0.2.0/24"
failures:
  - code: [4, 5]
    cause: firewalld needs a reload, which would change your own rules.
    fix: Save or drop them as the message says. After exit code 5, run `rollbook resume RUN`.
  - code: 5
    cause: One of your rules still denies the traffic.
    fix: Remove it, then run `rollbook resume RUN`.
rollback: Remove the rules by hand.
seeAlso: Docs/Hosts.md

compareHealth: true

inputs:
  clients:
    type: strings
    default: []
    summary: Addresses and ranges that may reach the API and the ingress. By default, only the hosts of the inventory may.

stages:
  - name: Firewalls
    on: all
    steps:
      - { uses: firewall.open, with: { clients: "${inputs.clients}" } }
