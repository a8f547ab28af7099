format: 1
runbook: etcd-restore
summary: Restore all of etcd from a backup; later writes are lost.
group: recovery
useWhen: etcd has lost quorum for good, or its data is wrong on all members.
impact: >-
  OUTAGE: the API is down during the restore. DATA LOSS: all writes after the backup are lost. Pods that the backup knows keep
  running; newer pods are stopped. It takes about 2 minutes on a small cluster.
description: >-
  Tests the backup, and copies its data to every member. Blocks clients, stops all API servers and etcd, and swaps the data.
  Starts etcd, compares it with the backup, starts the API servers, and restarts every kubelet.
prerequisites:
  - All masters and etcd hosts answer, or are switched off.
  - This machine has `bubblewrap`.
instead:
  - if: "a member still answers: save its newer data first, and restore that"
    run: etcd-save-member
  - if: only one member is broken, and etcd has quorum
    run: etcd-member-replace
  - if: only some objects or a namespace are lost
    run: objects-restore
  - if: all masters are lost or were reinstalled
    run: control-plane-rebuild
examples:
  - purpose: Read what you would lose.
    flags: "--backup latest --dry-run"
  - purpose: Restore the cluster prod.
    flags: "--backup latest --confirm prod"
  - purpose: Restore without master3, which you have switched off.
    flags: "--backup 20261121T021500Z-9f3a12c4 --confirm prod --powered-off master3"
failures:
  - code: 4
    cause: You have not confirmed the restore.
    fix: Read in the plan what you will lose, then add `--confirm` with the id of the cluster.
  - code: 4
    cause: The backup is encrypted.
    fix: Add `--identity FILE`.
  - code: 9
    cause: The backup cannot be restored. Nothing was changed.
    fix: Use the next older backup.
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
  - code: 14
    cause: etcd is restored, but CoreDNS, kube-proxy or the Node of a newer master does not come up.
    fix: Fix the cause that the message names, then run `rollbook resume RUN`.
  - code: 13
    cause: All steps are done, but the cluster or a repaired host does not work.
    fix: Run `rollbook health`, and fix what it names.
rollback: >-
  Until the first API server starts, `rollbook abandon RUN` puts the old data back. After that, it only starts what is still
  stopped. Encryption keys that were added for reading stay.
seeAlso: Docs/Recovery.md

recovery: true

inputs:
  backup:
    shared: true
    required: true
  confirm:
    shared: true
  identity:
    shared: true
  poweredOff:
    shared: true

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

  - name: If the masters have kube-vip, wait for the VIP
    on: controller
    gate: [kubevip.serves]

  # They run pods created after the backup, and have seen revisions that no longer exist. Restarting a kubelet stops no
  # container. A node that cannot be reached does not hold up the restore: its kubelet starts afresh when the node boots.
  - name: Restart the kubelets
    on: masters:workers
    serial: [1, 25%]
    onFailure: continue
    steps:
      - { uses: service.ensure, with: { name: kubelet, restart: true } }

  # The restored cluster knows the version, the CAs and the nodes of the day of the backup. A failure holds the run, because
  # only this run can repeat the step without another restore.
  - name: Changes since the backup
    on: masters
    serial: 1
    steps:
      - { uses: restore.catch-up, with: { backup: "${inputs.backup}", identity: "${inputs.identity}" } }

  # Calico keeps its leases in the restored data.
  - name: Addresses of pods
    on: controller
    steps:
      - { uses: restore.pod-addresses, with: { backup: "${inputs.backup}" } }
