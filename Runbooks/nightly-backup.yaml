# The nightly backup: verified etcd snapshots, and the files needed to rebuild the control plane and the load balancers.
# It is configured in `backup:` of the inventory.
format: 1
runbook: nightly-backup
summary: Verified etcd snapshots and configuration files, published as one backup set.
report: backup
stages:
  # Without a leader or quorum, a snapshot would succeed but be stale, so this is checked first.
  - name: Ready
    on: controller
    require: [etcd.snapshot-ready]
    steps:
      - uses: backup.open

  - name: etcd snapshots
    on: etcd
    parallel: true
    onFailure: continue
    steps:
      - uses: etcd.snapshot

  # Finds a member with different keys now, rather than during a restore.
  - name: Members agree
    on: controller
    onFailure: continue
    steps:
      - uses: etcd.compare-keyspace

  - name: Control plane files
    on: masters
    parallel: true
    onFailure: continue
    steps:
      - uses: files.collect
        with: { set: control-plane }

  # Nothing to do if etcd runs on the masters: their archive includes its files.
  - name: etcd files
    on: etcd
    parallel: true
    onFailure: continue
    steps:
      - uses: files.collect
        with: { set: etcd }

  - name: Load balancer files
    on: loadBalancers
    parallel: true
    onFailure: continue
    steps:
      - uses: files.collect
        with: { set: load-balancer }

  # With them, restores and their tests need no etcd on the controller, and no host.
  - name: The cluster's own programs
    on: controller
    onFailure: continue
    steps:
      - uses: programs.keep

  - name: Publish
    on: controller
    steps:
      - uses: backup.publish

  - name: Restore test
    on: controller
    onFailure: continue
    steps:
      # Every night: could this controller restore the backup, and could the masters be rebuilt from it?
      - uses: backup.check-recovery
      # Nothing to do unless the inventory has `backup.verify`. If this fails, no older backup is removed, here or elsewhere.
      - uses: backup.verify

  # Comes before retention, so that a place that was down for some nights still gets the backups it missed.
  - name: Copies elsewhere
    on: controller
    onFailure: continue
    steps:
      - uses: backup.copy

  - name: Retention
    on: controller
    onFailure: continue
    steps:
      - uses: backup.retain
