# Makes the control plane again from a backup, on bare hosts, when all masters are gone: `--set backup=ID --set confirm=CLUSTER`.
# The inventory names the new masters, under the old names and addresses or others. Workers reconnect, and keep the pods that the backup knows.
format: 1
runbook: control-plane-rebuild
summary: Rebuild all masters on bare hosts, from a backup.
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
    type: strings
    default: []
    summary: the old masters whose addresses no new one has; you have made sure that they are off for good
  repository:
    type: url
    default: ""
    summary: a mirror of the Kubernetes packages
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

  - name: The data of etcd
    on: etcd
    deferred: true
    steps:
      - { uses: etcd.prepare-data, with: { backup: "${inputs.backup}", identity: "${inputs.identity}" } }
      - uses: etcd.restore-data

  - name: Start etcd
    on: etcd
    deferred: true
    steps:
      - uses: etcd.start

  - name: Compare with the backup
    on: controller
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

  - name: Everything is ready
    on: masters:workers
    gate: [node.ready, controlplane.ready, etcd.healthy]

  - name: First backup
    deferred: true
    include: nightly-backup
