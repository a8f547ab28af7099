# Saves the data of one etcd member as a backup set, with or without quorum: `--set host=master1`. Use it when the other
# members are gone for good and this one has newer data than the last backup; then give the new set to etcd-restore.
format: 1
runbook: etcd-save-member
summary: Save the data of one etcd member as a backup, with or without quorum.
inputs:
  host:
    type: hosts
    among: masters:workers:etcd
    formerly: member
    required: true
    summary: the host whose etcd member is saved
stages:
  - name: New backup set
    on: controller
    steps:
      - uses: backup.open

  - name: Snapshot of the member
    on: "${inputs.host}"
    steps:
      - { uses: etcd.snapshot, with: { withoutQuorum: true } }

  # This may be the last host that has them.
  - name: Configuration files
    on: "${inputs.host}"
    onFailure: continue
    steps:
      - { uses: files.collect, with: { set: control-plane } }
      - { uses: files.collect, with: { set: etcd } }

  # The set records what was wrong with etcd, and retention does not count it as a good one.
  - name: Keep it
    on: controller
    steps:
      - uses: backup.publish
