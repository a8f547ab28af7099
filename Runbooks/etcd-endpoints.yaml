format: 1
runbook: etcd-endpoints
summary: Point the API servers at the members of an external etcd.
group: configuration
useWhen: The members of an external etcd have changed.
impact: The API stays up. Clients reconnect their watches when an API server restarts. It takes about a minute for each master.
description: >-
  Sets `--etcd-servers` of each API server, and the list in `kubeadm-config`, to port 2379 of the inventory's etcd hosts.
prerequisites:
  - The members are exactly the inventory's etcd hosts, and are healthy.
instead:
  - if: you replace an etcd host, which includes this step
    run: etcd-host-replace
examples:
  - purpose: Update all masters.
failures:
  - code: 5
    cause: An API server did not work with the new list, and was rolled back.
    fix: Run `rollbook abandon RUN`, fix the cause, and start again.
rollback: Run it with the old inventory.
seeAlso: Docs/Creation.md

needs: [kubeadm, manage-etcd]

stages:
  - name: Members of etcd
    on: masters
    takeOut: [api]
    steps:
      - uses: etcd.endpoints
