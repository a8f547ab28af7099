# Restores a backup on every etcd member: `--set backup=ID --set confirm=CLUSTER`. Use it when quorum is lost for good, or when
# the data is wrong on all members. Everything written since the backup is lost.
# Until the API servers are started again, `rollbook abandon RUN` puts everything back; only encryption keys that were added for reading stay.
format: 1
runbook: etcd-restore
summary: Restore all of etcd from a verified backup.
inputs:
  backup:
    type: backupId
    required: true
    summary: the id of the backup, from rollbook backups list; or latest, for the newest good one
  confirm:
    type: string
    default: "no"
    summary: the cluster's id, to confirm that you want this
  identity:
    type: file
    default: ""
    summary: the age identity file on the controller, for an encrypted backup
  poweredOff:
    type: string
    default: ""
    leavesOut: poweredOff
    summary: "hosts that are certainly powered off, and are left out; separated by commas"
stages:
  # Before anything is touched, this backup is restored into a temporary etcd and must belong to this cluster.
  - name: Prove the backup
    on: controller
    steps:
      - uses: restore.open
        with:
          backup: "${inputs.backup}"
          confirm: "${inputs.confirm}"
          identity: "${inputs.identity}"
          poweredOff: "${inputs.poweredOff}"

  # If space, tools or the connection are missing, this fails here, while everything is still running.
  - name: Prepare the new data
    on: etcd
    parallel: true
    steps:
      - uses: etcd.prepare-data
        with: { backup: "${inputs.backup}", identity: "${inputs.identity}" }

  - name: Keys that the backup needs
    on: masters
    parallel: true
    steps:
      - uses: encryption.restore-keys
        with: { backup: "${inputs.backup}", identity: "${inputs.identity}" }

  # Otherwise, the first API server to start would get all clients before the restored data has been checked.
  - name: Block all clients
    on: loadBalancers
    parallel: true
    steps:
      - uses: loadBalancer.close

  # All API servers stop before any etcd: one that kept running would serve its cache, and write it back.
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
    gate:
      - { uses: etcd.stopped, with: { poweredOff: "${inputs.poweredOff}" } }

  - name: Swap in the new data
    on: etcd
    parallel: true
    steps:
      - uses: etcd.set-aside
      - uses: etcd.restore-data

  # A member that starts before another one has its data would wait for it, or form a cluster of its own.
  - name: Start etcd
    on: etcd
    parallel: true
    steps:
      - uses: etcd.start

  - name: Compare with the backup
    on: controller
    steps:
      # A snapshot keeps etcd's alarms, such as NOSPACE.
      - { uses: restore.make-writable, with: { backup: "${inputs.backup}", identity: "${inputs.identity}" } }
      - uses: restore.verify

  # The first one proves that the restored data works, and serves clients while the others start.
  - name: Start the API servers
    on: masters
    serial: [1, 100%]
    steps:
      - uses: controlplane.start
      - { uses: loadBalancer.enable-backend, with: { required: false } }

  # For load balancers that do not send clients to any master yet: with a single master, or if one did not answer in time.
  - name: Let all clients through
    on: loadBalancers
    parallel: true
    steps:
      - uses: loadBalancer.open

  # They run pods created after the backup, and have seen revisions that no longer exist. Restarting a kubelet stops no
  # container. A node that cannot be reached does not hold up the restore: its kubelet starts afresh when the node boots.
  - name: Restart the kubelets
    on: masters:workers
    serial: [1, 25%]
    onFailure: continue
    steps:
      - { uses: service.ensure, with: { name: kubelet, restart: true } }

  # The restored cluster knows the version, the CAs and the nodes of the day of the backup.
  - name: Changes since the backup
    on: masters
    serial: 1
    onFailure: continue
    steps:
      - { uses: restore.catch-up, with: { backup: "${inputs.backup}", identity: "${inputs.identity}" } }
