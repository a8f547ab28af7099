# Does all that rolling-upgrade does before it changes a node, on any day before the window. Clients notice nothing.
#
# The downloads stay on the nodes, so from then on `plan rolling-upgrade` has the new programs judge the flags.
format: 1
runbook: upgrade-rehearsal
summary: Download an upgrade, let its programs judge the settings, and start its API server on a new backup.
hops: first
inputs:
  version:
    type: kubernetesVersion
    required: true
    laterHops: then
    summary: as for rolling-upgrade
  then:
    type: strings
    default: []
    summary: as for rolling-upgrade
  ignore:
    type: strings
    default: []
    summary: as for rolling-upgrade
  ignorePreflightErrors:
    type: strings
    default: []
    summary: as for rolling-upgrade
stages:
  - name: Download
    on: masters:workers
    steps:
      - { uses: upgrade.fetch, with: { version: "${inputs.version}", then: "${inputs.then}" } }

  - name: Backup
    purpose: preparation
    include: nightly-backup

  - name: Rehearsal
    on: controller
    deferred: true
    require:
      - { uses: upgrade.compatible, with: { version: "${inputs.version}", then: "${inputs.then}", ignore: "${inputs.ignore}", ignorePreflightErrors: "${inputs.ignorePreflightErrors}" } }
    steps:
      - { uses: upgrade.rehearse, with: { version: "${inputs.version}", required: true } }
