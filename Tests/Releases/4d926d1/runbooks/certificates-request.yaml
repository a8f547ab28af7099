# For clusters with an external CA. Changes nothing on the nodes; certificates-install takes the signed certificates.
format: 1
runbook: certificates-request
summary: Write signing requests for all certificates of the masters and kubelets, for an external CA.
inputs:
  folder:
    type: string
    required: true
    summary: where the requests go, on the controller
stages:
  - name: Requests
    on: masters:workers
    steps:
      - { uses: certificates.request, with: { folder: "${inputs.folder}" } }
