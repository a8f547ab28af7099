# Removes a member from the member list after its host was lost, or was reinstalled and has no etcd: `--set host=master2`.
# From then on, the lost member no longer counts for quorum. Once the host is back or reinstalled, etcd-member-replace adds it
# again.
format: 1
runbook: etcd-member-remove
summary: Remove the etcd member of a lost host from the member list.
inputs:
  host:
    type: host
    among: masters:workers:etcd
    formerly: member
    required: true
    summary: the host that was lost
stages:
  - name: Ready
    on: controller
    require:
      - { uses: etcd.removable, with: { member: "${inputs.host}" } }
    steps:
      - uses: backup.open

  - name: Snapshot before any change
    on: etcd
    steps:
      - { uses: etcd.snapshot, with: { except: "${inputs.host}" } }

  - name: Keep it
    on: controller
    steps:
      - uses: backup.publish

  - name: Remove it from the member list
    on: etcd
    steps:
      - { uses: etcd.member-remove, with: { member: "${inputs.host}" } }
