format: 1
runbook: preflight
summary: Check that every host is ready for Kubernetes, and fix what is safe.
group: maintenance
useWhen: Before you create, extend or upgrade a cluster, and once a week.
impact: Without `--fix`, no setting is changed. With it, the plan shows each change. It takes seconds.
description: >-
  Checks each host as it is now, and as it will be after the next boot. A failed check does not stop the others. `--only CHECK`
  and `--skip CHECK` select checks.
prerequisites:
  - Rollbook can log in to the hosts, and become root. It needs neither etcd nor the API.
examples:
  - purpose: Only check.
    flags: "--dry-run"
  - purpose: Also check that a version can be installed.
    flags: "--version 1.34.3 --dry-run"
  - purpose: Fix what is safe to fix.
    flags: "--fix"
failures:
  - code: [4, 5, 13]
    cause: Checks have failed, or hosts do not answer.
    fix: Run the command of each finding, then check again.
  - code: 10
    cause: No host answers.
    fix: Run `rollbook hosts scan`.
rollback: >-
  Edit `/etc/sysctl.d/zz-rollbook.conf`, `/etc/modules-load.d/90-rollbook.conf` and the comments in `/etc/fstab`. To turn a
  check or its fix off, use `preflight:` in the inventory.
seeAlso: Docs/Preflight.md

compareHealth: true

inputs:
  fix:
    type: boolean
    default: false
    summary: Fix what is safe to fix.
  version:
    type: kubernetesVersion
    default: ""
    summary: Also check that this version of Kubernetes is available.
  measureDisk:
    type: boolean
    default: false
    summary: Test the speed of etcd's disk. The run writes beside etcd's data for at most 5 s.

stages:
  - checks: all
    with: { fix: "${inputs.fix}", version: "${inputs.version}", measure: "${inputs.measureDisk}" }
