format: 1
runbook: certificates-install
summary: Install certificates that an external CA has signed.
group: certificates
useWhen: Your CA has signed the requests of `certificates-request`.
impact: >-
  The API stays up. Clients reconnect their watches when an API server restarts. It takes about 2 minutes for each master.
description: >-
  Checks every signed certificate. Installs them and restarts the control plane, one master at a time. Then does the same for
  the workers' kubelets.
prerequisites:
  - The cluster works.
  - Each `NAME.csr` has its `NAME.crt` beside it.
instead:
  - if: the old certificates have already expired
    run: certificates-recover
examples:
  - purpose: Install from ./requests.
    flags: "--folder requests"
failures:
  - code: 4
    cause: A file is missing or wrong. Nothing was changed.
    fix: Have that request signed again.
  - code: [5, 14]
    cause: A component did not start with its new certificate.
    fix: Read its log on the host, then run the command that the message names.
rollback: Copy the old files back from `/var/lib/rollbook-host/certificates/RUN`, and restart that control plane.
seeAlso: Docs/Certificates.md

needs: [kubeadm]

inputs:
  folder:
    type: folder
    required: true
    summary: The folder of `certificates-request`, with the signed certificates.

stages:
  - name: Ready
    on: controller
    require: [controlplane.ready, controlplane.alike, etcd.healthy]

  - name: Certificates
    on: masters
    takeOut: [api, etcd]
    steps:
      # First, because a kubelet that has just started calls its pods not Ready for a while.
      - { uses: kubelet.install-certificate, with: { folder: "${inputs.folder}" } }
      - { uses: certificates.install, with: { folder: "${inputs.folder}" } }

  - name: Kubelets of workers
    on: workers
    serial: [1, 25%]
    compareHealth: true
    steps:
      - { uses: kubelet.install-certificate, with: { folder: "${inputs.folder}" } }
    gate: [node.ready]
