# Checks whether every host is ready for Kubernetes, and says exactly what is wrong if not. Changes nothing without
# `--set fix=true`.
format: 1
runbook: preflight
summary: Check that every host is ready for Kubernetes; with fix=true, fix what is safe to fix.
inputs:
  fix:
    type: boolean
    default: false
    summary: "true: fix what is safe to fix; the plan shows what"
  version:
    type: kubernetesVersion
    default: ""
    summary: "the Kubernetes version to install next: checks that it is available"
  measureDisk:
    type: boolean
    default: false
    summary: "true: a run tests how fast etcd's disk is, with writes beside its data for 5 s at most"
stages:
  - checks: all
    with: { fix: "${inputs.fix}", version: "${inputs.version}", measure: "${inputs.measureDisk}" }
