# The nightly backup: verified etcd snapshots and everything that is needed to stand the control plane and the load
# balancers up again. What it takes, keeps and tells is the `backup:` policy of the inventory.
format: 1
runbook: nightly-backup
summary: Verified etcd snapshots and configuration files, published as one backup set.
report: backup
stages:
  # Without a leader or quorum a snapshot succeeds and is stale, so this comes first and refuses.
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

  # A member whose keys differ is found tonight, not on the night of the restore.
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

  # Nothing to do where etcd runs on the masters: their archive has its files.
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

  - name: Publish
    on: controller
    steps:
      - uses: backup.publish

  - name: Retention
    on: controller
    onFailure: continue
    steps:
      - uses: backup.retain
