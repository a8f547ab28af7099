# Adds rules to firewalld and ufw where they are on, for what the hosts of the inventory need of each other. It removes none.
format: 1
runbook: firewall-open
summary: Have firewalld and ufw let the hosts and pods of the cluster in at the ports that they need.
inputs:
  clients:
    type: strings
    default: []
    summary: addresses and ranges that may reach the API and the ingress; without it, only the hosts of the inventory
stages:
  - name: Firewalls
    on: all
    steps:
      - { uses: firewall.open, with: { clients: "${inputs.clients}" } }
