# Brings a namespace or single objects back from a backup, while the cluster runs: `--set namespace=shop`.
# It creates what is missing, and deletes nothing. The data in volumes is not in a backup.
format: 1
runbook: objects-restore
summary: Bring a deleted namespace, or single objects, back from a backup.
inputs:
  backup:
    type: backupId
    default: latest
    summary: the id of the backup, from rollbook backups list; by default the newest good one
  namespace:
    type: string
    default: ""
    summary: the namespace; without objects, all of it
  objects:
    type: strings
    default: []
    summary: "single objects, as for kubectl: deploy/web,secret/db"
  overwrite:
    type: boolean
    default: false
    summary: also replace objects that exist and differ from the backup's
  otherCA:
    type: boolean
    default: false
    summary: take them from a backup with another CA, as after the cluster was created again
  identity:
    type: file
    default: ""
    summary: the age identity file on the controller, for an encrypted backup
  timeout:
    type: duration
    default: 3m
    summary: how long objects may wait for a webhook or a CRD, and then how long their pods may take to be ready
stages:
  - name: Restore the objects
    on: controller
    steps:
      - uses: objects.restore
        with:
          backup: "${inputs.backup}"
          namespace: "${inputs.namespace}"
          objects: "${inputs.objects}"
          overwrite: "${inputs.overwrite}"
          otherCA: "${inputs.otherCA}"
          identity: "${inputs.identity}"
          timeout: "${inputs.timeout}"

  # An object that exists is not yet a service that works.
  - name: Pods are ready
    on: controller
    steps:
      - uses: objects.ready
        with:
          backup: "${inputs.backup}"
          namespace: "${inputs.namespace}"
          objects: "${inputs.objects}"
          overwrite: "${inputs.overwrite}"
          identity: "${inputs.identity}"
          timeout: "${inputs.timeout}"
