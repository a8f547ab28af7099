format: 1
runbook: certificates-request
summary: Write certificate signing requests for an external CA.
group: certificates
useWhen: An external CA signs your certificates, and they expire soon or have expired.
impact: No host is changed. It takes seconds.
description: >-
  Writes a request for each certificate of the masters and kubelets into a folder on this machine. Have them signed, then run
  `certificates-install`.
prerequisites:
  - The nodes have their certificates and keys.
instead:
  - if: the masters have the keys of the CAs
    run: certificates-renew
examples:
  - purpose: Write the requests into ./requests.
    flags: "--folder requests"
failures:
  - code: 5
    cause: A request could not be made or written.
    fix: Fix the cause that the message names, and start again.
rollback: Delete the folder.
seeAlso: Docs/Certificates.md

needs: [kubeadm]

inputs:
  folder:
    type: string
    required: true
    summary: The folder for the requests, on this machine.

stages:
  - name: Requests
    on: masters:workers
    steps:
      - { uses: certificates.request, with: { folder: "${inputs.folder}" } }
