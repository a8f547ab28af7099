# Takes a member off the member list whose host cannot be reached any more, or was made anew and has no etcd:
# `--set member=master2`. One fewer voter is needed for quorum from then on. When the host is back, or made anew,
# etcd-member-replace puts it on the list again.
format: 1
runbook: etcd-member-remove
summary: Take the etcd member of a lost host off the member list.
inputs:
  member:
    type: string
    required: true
    summary: the host that was lost
stages:
  - name: Ready
    on: controller
    require:
      - { uses: etcd.removable, with: { member: "${inputs.member}" } }
    steps:
      - uses: backup.open

  - name: Snapshot before any change
    on: etcd
    steps:
      - { uses: etcd.snapshot, with: { except: "${inputs.member}" } }

  - name: Keep it
    on: controller
    steps:
      - uses: backup.publish

  - name: Off the member list
    on: etcd
    steps:
      - { uses: etcd.member-remove, with: { member: "${inputs.member}" } }
