# Installs what an external CA made of the requests of certificates-request. The plan checks every file first.
format: 1
runbook: certificates-install
summary: Check and install certificates signed by an external CA, one master at a time.
inputs:
  folder:
    type: folder
    required: true
    summary: the folder of certificates-request, with a NAME.crt beside each NAME.csr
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
    steps:
      - { uses: kubelet.install-certificate, with: { folder: "${inputs.folder}" } }
    gate: [node.ready]
