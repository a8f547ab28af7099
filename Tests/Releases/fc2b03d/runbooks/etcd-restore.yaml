# Puts back what etcd held when a backup was taken, on every member: `--set backup=ID --set confirm=CLUSTER`. For the night when
# quorum is lost for good, or the data is wrong on all members; everything written since the backup is lost.
# Until the API servers are started again, `rollbook abandon RUN` puts everything back as it was.
format: 1
runbook: etcd-restore
summary: Restore all of etcd from a verified backup.
inputs:
  backup:
    type: string
    required: true
    summary: id of the backup, from rollbook backups list
  confirm:
    type: string
    default: "no"
    summary: the cluster's id, typed by who wants this
  identity:
    type: string
    default: ""
    summary: age identity file on the controller, for an encrypted backup
stages:
  # Nothing is touched before the very backup was restored in a scratch etcd, and is known to be of this cluster.
  - name: Prove the backup
    on: controller
    steps:
      - uses: restore.open
        with: { backup: "${inputs.backup}", confirm: "${inputs.confirm}", identity: "${inputs.identity}" }

  # Else the first API server that starts gets the clients of all, before anybody has looked at what was restored.
  - name: Let no client through
    on: loadBalancers
    parallel: true
    steps:
      - uses: loadBalancer.close

  # All API servers before any etcd: one that is left would serve what it has cached, and write it.
  - name: Stop the control plane
    on: masters
    parallel: true
    steps:
      - uses: controlplane.park

  - name: Stop etcd
    on: etcd
    parallel: true
    steps:
      - uses: etcd.park
    gate: [etcd.stopped]

  - name: Old data aside
    on: etcd
    parallel: true
    steps:
      - uses: etcd.set-aside

  # A member that started before another has its data would wait for it, or make a cluster of its own.
  - name: Data from the backup
    on: etcd
    parallel: true
    steps:
      - uses: etcd.restore-data
        with: { backup: "${inputs.backup}", identity: "${inputs.identity}" }

  - name: Start etcd
    on: etcd
    parallel: true
    steps:
      - uses: etcd.start
    gate: [etcd.healthy]

  - name: Compare with the backup
    on: controller
    steps:
      - uses: etcd.compare-keyspace
      - uses: restore.verify

  - name: First API server
    on: "masters[0]"
    steps:
      - uses: controlplane.start

  - name: The other API servers
    on: "masters[1:]"
    serial: 1
    steps:
      - uses: controlplane.start

  - name: Let clients through
    on: loadBalancers
    parallel: true
    steps:
      - uses: loadBalancer.open

  # They run pods that were made after the backup, and have seen revisions that do not exist any more. What cannot be reached now
  # keeps nothing from being restored: that node's kubelet begins anew when it boots. A restart stops no container.
  - name: Kubelets begin anew
    on: masters:workers
    serial: [1, 25%]
    onFailure: continue
    steps:
      - { uses: service.ensure, with: { name: kubelet, restart: true } }
