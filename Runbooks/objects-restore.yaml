format: 1
runbook: objects-restore
summary: Restore a deleted namespace, or single objects, from a backup.
group: recovery
useWhen: Objects were deleted or changed by mistake, and the cluster works.
impact: >-
  No outage, and nothing is deleted. Objects come back as they were in the backup. The data in volumes is not in the backup. It
  takes less than a minute, plus the start of the pods.
description: >-
  Creates the objects that the cluster lacks, and what they need in order to run. Ends with 0 only when the workloads have the
  ready pods that they had in the backup.
prerequisites:
  - One API server works.
  - This machine has `bubblewrap` and `curl`.
instead:
  - if: all of etcd's data is lost or wrong
    run: etcd-restore
examples:
  - purpose: Restore a namespace.
    flags: "--namespace shop"
  - purpose: Restore two objects, even if they exist.
    flags: "--namespace shop --objects deploy/web,secret/db --overwrite"
failures:
  - code: 2
    cause: The backup does not have the object.
    fix: Check the name, or choose an older backup.
  - code: 4
    cause: A volume will be deleted together with its PVC.
    fix: Run the `kubectl patch` from the message before anything else.
  - code: 4
    cause: The object is still being deleted.
    fix: Wait, or find the finalizer that blocks the deletion.
  - code: 8
    cause: An object has changed since the plan was made.
    fix: Start again.
  - code: 13
    cause: The API refused some objects, some pods are not ready, or a Service has another node port.
    fix: Remove the cause that the message names, and start again.
rollback: None, because deleting the objects again could delete their volumes. Take a backup before you use `--overwrite`.
seeAlso: Docs/Recovery.md

compareHealth: true

inputs:
  backup:
    shared: true
  namespace:
    type: string
    default: ""
    summary: The namespace. Without `--objects`, all of it is restored.
  objects:
    type: strings
    default: []
    summary: "Single objects, named as for kubectl: deploy/web,secret/db."
  overwrite:
    type: boolean
    default: false
    summary: Also replace objects that exist and differ from the backup.
  otherCA:
    type: boolean
    default: false
    summary: Accept a backup with another CA, for example after the cluster was created again.
  identity:
    shared: true
  timeout:
    type: duration
    default: 3m
    summary: How long objects may wait for a webhook or a CRD, and then how long their pods may take to be ready.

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
