format: 1
runbook: control-plane-rebuild
summary: Rebuild all masters on new or reinstalled hosts, from a backup.
group: recovery
useWhen: All masters are lost.
impact: >-
  DATA LOSS: all writes after the backup are lost, unless an external etcd still works. Workers reconnect, and keep the pods
  that the backup knows; newer pods are stopped. It takes about 4 minutes on a small cluster.
description: >-
  Tests the backup, and installs its version on the new masters. Gives them the old masters' files, new certificates and etcd's
  data. Updates the load balancers, starts the control plane, restarts the workers' kubelets, and takes a backup.
prerequisites:
  - The inventory names the new masters, with the old names and addresses or others. They have no files of any cluster.
  - No old master is running.
  - The backup has the keys of the CAs.
  - If etcd ran as systemd units on the masters, as with Kubespray, the masters have their old names and addresses.
  - This machine has `bubblewrap`.
instead:
  - if: a master is left, but etcd has no quorum
    run: etcd-restore
  - if: the other masters still work
    run: master-replace
examples:
  - purpose: Rebuild the cluster prod.
    flags: "--backup latest --confirm prod"
  - purpose: Rebuild at new addresses.
    flags: "--backup latest --confirm prod --powered-off master1,master2,master3"
  - purpose: Rebuild only the masters, and keep an external etcd.
    flags: "--backup latest --confirm prod --no-restore-etcd"
failures:
  - code: 4
    cause: A master still has files of a cluster.
    fix: Use `etcd-restore`, and then `master-replace` for the lost ones.
  - code: 4
    cause: An old master could still be running.
    fix: Switch it off, and name it in `--powered-off`.
  - code: 5
    cause: Packages or images are not available.
    fix: Fix the repository or the registry, then run the command that the message names.
  - code: 14
    cause: The API works, but a node is not Ready.
    fix: Run `rollbook health`, then `rollbook resume RUN`.
  - code: 13
    cause: All steps are done, but the cluster or a repaired host does not work.
    fix: Run `rollbook health`, and fix what it names.
rollback: None for the masters, which were empty before. Until an API server starts, `rollbook abandon RUN` gives an external etcd its old data back.
seeAlso: Docs/Recovery.md

needs: [kubeadm, rebuildable-etcd, ca-key]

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
    type: strings
    default: []
    summary: Old masters that you have switched off for good, and whose addresses no new master has; also absent hosts of an external etcd.
  repository:
    shared: true
  restoreEtcd:
    type: boolean
    default: true
    summary: Keep the data of an external etcd that still works, and rebuild only the masters.

stages:
  - name: Prove the backup
    on: controller
    steps:
      - uses: rebuild.open
        with:
          backup: "${inputs.backup}"
          confirm: "${inputs.confirm}"
          identity: "${inputs.identity}"
          poweredOff: "${inputs.poweredOff}"
          restoreEtcd: "${inputs.restoreEtcd}"

  - name: Packages and images
    on: masters
    steps:
      - uses: rebuild.prepare
        with: { backup: "${inputs.backup}", identity: "${inputs.identity}", repository: "${inputs.repository}" }

  - name: The old masters' files
    on: masters
    steps:
      - { uses: rebuild.master, with: { backup: "${inputs.backup}", identity: "${inputs.identity}" } }

  - name: Load balancers
    on: loadBalancers
    serial: 1
    steps:
      - uses: loadBalancer.install
      - { uses: rebuild.balancer, with: { backup: "${inputs.backup}", identity: "${inputs.identity}" } }

  - name: Stop an external etcd
    on: etcd:!masters
    when: "${inputs.restoreEtcd}"
    steps:
      - uses: etcd.park
      - uses: etcd.set-aside

  - name: The data of etcd
    on: etcd
    when: "${inputs.restoreEtcd}"
    deferred: true
    steps:
      - { uses: etcd.prepare-data, with: { backup: "${inputs.backup}", identity: "${inputs.identity}" } }
      - uses: etcd.restore-data

  - name: Start etcd
    on: etcd
    when: "${inputs.restoreEtcd}"
    deferred: true
    steps:
      - uses: etcd.start

  - name: Compare with the backup
    on: controller
    when: "${inputs.restoreEtcd}"
    steps:
      - { uses: restore.make-writable, with: { backup: "${inputs.backup}", identity: "${inputs.identity}", savedQuota: true } }
      - uses: restore.verify

  - name: Start the API servers
    on: masters
    deferred: true
    steps:
      - uses: controlplane.start

  # An earlier etcd-restore may have closed them.
  - name: Let all clients through
    on: loadBalancers
    deferred: true
    steps:
      - uses: loadBalancer.open

  - name: If the masters have kube-vip, wait for the VIP
    on: controller
    gate: [kubevip.serves]

  - name: The masters' Nodes
    on: controller
    steps:
      - { uses: rebuild.nodes, with: { backup: "${inputs.backup}", identity: "${inputs.identity}" } }

  # They have seen revisions that no longer exist, and wait long between their attempts. Restarting a kubelet stops no container.
  - name: Restart the workers' kubelets
    on: workers
    serial: [1, 25%]
    onFailure: continue
    steps:
      - { uses: service.ensure, with: { name: kubelet, restart: true } }

  # Workers that joined after the backup have just registered again.
  - name: Changes since the backup
    on: masters
    serial: 1
    when: "${inputs.restoreEtcd}"
    steps:
      - { uses: restore.catch-up, with: { backup: "${inputs.backup}", identity: "${inputs.identity}", rebuilt: true } }

  - name: Everything is ready
    on: masters:workers
    gate: [node.ready, controlplane.ready, etcd.healthy]

  - name: kube-vip
    on: masters
    deferred: true
    steps:
      - { uses: kubevip.install, with: { rebuilt: true } }

  - name: Addresses of pods
    on: controller
    when: "${inputs.restoreEtcd}"
    steps:
      - { uses: restore.pod-addresses, with: { backup: "${inputs.backup}" } }

  - name: First backup
    deferred: true
    include: nightly-backup

  # The restored /etc/cni/net.d alone makes a Node Ready, also if the CNI plugin cannot run there.
  - name: Pod network of the new masters
    on: masters
    steps:
      - { uses: network.prove, with: { rebuilt: true } }
