# Does all that etcd-restore does before its outage, on the real hosts, and cleans up. Clients notice nothing, so it can run from cron.
format: 1
runbook: restore-rehearsal
summary: Rehearse etcd-restore without an outage, and tell what it would lose.
inputs:
  backup:
    type: backupId
    default: latest
    summary: the id of the backup, from rollbook backups list; by default the newest good one
  identity:
    type: file
    default: ""
    summary: the age identity file on the controller, for an encrypted backup
stages:
  - name: Prove the backup
    on: controller
    steps:
      - uses: restore.open
        with: { backup: "${inputs.backup}", identity: "${inputs.identity}", rehearsal: true }

  - name: Nothing would refuse the outage
    on: masters:etcd:loadBalancers
    steps:
      - uses: restore.rehearse-outage
        with: { backup: "${inputs.backup}", identity: "${inputs.identity}" }

  # One member at a time, so that a slow disk never holds up a quorum.
  - name: Send each member its data
    on: etcd
    serial: 1
    steps:
      - uses: etcd.prepare-data
        with: { backup: "${inputs.backup}", identity: "${inputs.identity}", rehearsal: true }

  - name: Loss and outage
    on: controller
    steps:
      - uses: restore.report-rehearsal
        with: { identity: "${inputs.identity}" }
