format: 1
runbook: upgrade-rollback
summary: Roll back an upgrade with its backup; later writes are lost.
group: upgrade
useWhen: An upgrade has left the cluster unusable, and you cannot finish it.
impact: >-
  OUTAGE: the API is down during the rollback. DATA LOSS: all writes since the start of the upgrade are lost. It takes about 3
  minutes on a small cluster.
description: >-
  Puts back the packages, kubelet files and manifests from before the upgrade, and restores the upgrade's first backup. An older
  control plane cannot read what a newer one has written, so the restore cannot be left out. Ends with a backup.
prerequisites:
  - All masters and etcd hosts answer, or are switched off.
  - Your repository and registry still have the old packages and images.
  - This machine has `bubblewrap`.
instead:
  - if: the cluster works, and you can fix what stopped the upgrade
    run: rolling-upgrade
examples:
  - purpose: Read what you would lose.
    flags: "--dry-run"
  - purpose: Roll back the last upgrade of the cluster prod.
    flags: "--confirm prod"
failures:
  - code: 4
    cause: You have not confirmed the restore.
    fix: Read in the plan what you will lose, then add `--confirm` with the id of the cluster.
  - code: 4
    cause: The backup is encrypted.
    fix: Add `--identity FILE`.
  - code: 9
    cause: The backup cannot be restored. Nothing was changed.
    fix: Fetch another copy of the same backup with `rollbook backups fetch`. No other backup fits this rollback.
  - code: 10
    cause: A host does not answer, and could still serve the old data.
    fix: Bring it back. If it is lost, switch it off and add `--powered-off HOST`.
  - code: 12
    cause: There is no space for the new data, here or on a host. Nothing was stopped.
    fix: Free space, then run the `rollbook resume` that the message prints.
  - code: 13
    cause: etcd is restored, but a later step failed on a node, such as the restart of its kubelet.
    fix: Do what the message says for that node.
  - code: [5, 14]
    cause: An etcd member does not stop, or does not start.
    fix: Read its log on the host, then run the `rollbook resume` that the message prints.
  - code: 13
    cause: All steps are done, but the cluster or a repaired host does not work.
    fix: Run `rollbook health`, and fix what it names.
rollback: >-
  Until the first API server starts, `rollbook abandon RUN` puts the old data back. After that, it only starts what is still
  stopped. Encryption keys that were added for reading stay.
seeAlso: Docs/Upgrade.md

needs: [kubeadm, manage-versions, packages-or-binaries]
recovery: true

inputs:
  backup:
    shared: true
    default: before-upgrade
    summary: The backup that the upgrade made first, which has the id of its run. The default means the last upgrade.
  confirm:
    shared: true
  identity:
    shared: true
  poweredOff:
    shared: true

# The stages without a comment are those of etcd-restore, which gives their reasons.
stages:
  - name: Prove the backup
    on: controller
    steps:
      - uses: restore.open
        with:
          backup: "${inputs.backup}"
          confirm: "${inputs.confirm}"
          identity: "${inputs.identity}"
          poweredOff: "${inputs.poweredOff}"
          runbook: upgrade-rollback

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
        with: { backup: "${inputs.backup}", identity: "${inputs.identity}", rollback: true }

  # So that this run can be abandoned.
  - name: What the masters have now
    on: masters
    steps:
      - { uses: upgrade.remember, with: { rollingBack: "${inputs.backup}" } }

  # Before the control plane stops: that takes a kubelet that works, and downloads must not prolong the outage.
  - name: Old packages and kubelets on the masters
    on: masters
    serial: 1
    steps:
      - { uses: node.revert, with: { backup: "${inputs.backup}" } }

  - name: Block all clients
    on: loadBalancers
    parallel: true
    steps:
      - uses: loadBalancer.close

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

  - name: Old manifests
    on: masters
    parallel: true
    steps:
      - { uses: controlplane.revert, with: { backup: "${inputs.backup}" } }

  - name: Swap in the new data
    on: etcd
    parallel: true
    steps:
      - uses: etcd.set-aside
      - uses: etcd.restore-data

  - name: Start etcd
    on: etcd
    parallel: true
    steps:
      - uses: etcd.start

  - name: Compare with the backup
    on: controller
    steps:
      - { uses: restore.make-writable, with: { backup: "${inputs.backup}", identity: "${inputs.identity}", savedQuota: true } }
      - uses: restore.verify

  - name: Start the API servers
    on: masters
    serial: [1, 100%]
    steps:
      - uses: controlplane.start
      - { uses: loadBalancer.enable-backend, with: { required: false } }

  - name: Let all clients through
    on: loadBalancers
    parallel: true
    steps:
      - uses: loadBalancer.open

  - name: If the masters have kube-vip, wait for the VIP
    on: controller
    gate: [kubevip.serves]

  # Last, so that the API is back soon, however many there are.
  - name: Old packages and kubelets on the workers
    on: workers
    serial: [1, 25%]
    onFailure: continue
    steps:
      - { uses: upgrade.remember, with: { rollingBack: "${inputs.backup}" } }
      - { uses: node.revert, with: { backup: "${inputs.backup}" } }

  - name: Restart the kubelets
    on: masters:workers
    serial: [1, 25%]
    onFailure: continue
    steps:
      - { uses: service.ensure, with: { name: kubelet, restart: true } }

  - name: Changes since the backup
    on: masters
    serial: 1
    steps:
      - { uses: restore.catch-up, with: { backup: "${inputs.backup}", identity: "${inputs.identity}", rollback: true } }

  - name: The old control plane works
    on: masters
    gate: [controlplane.ready]

  - name: Addresses of pods
    on: controller
    steps:
      - { uses: restore.pod-addresses, with: { backup: "${inputs.backup}" } }

  # Otherwise `latest` would be a backup of the newer version, which this control plane cannot read.
  - name: Backup of the old version
    deferred: true
    include: nightly-backup
