# Installs what an external CA made of the requests of certificates-request. The plan checks every file first.
format: 1
runbook: certificates-install
summary: Check and install certificates signed by an external CA, one master at a time.
inputs:
  folder:
    type: string
    required: true
    summary: the folder of certificates-request, with a NAME.crt beside each NAME.csr
stages:
  - name: Ready
    on: controller
    require: [controlplane.ready, etcd.healthy]

  - name: Certificates
    on: masters
    serial: 1
    steps:
      - { uses: loadBalancer.drain-backend, with: { required: false } }
      - { uses: etcd.move-leader, with: { atItsTurn: true } }
      - { uses: certificates.install, with: { folder: "${inputs.folder}" } }
      - { uses: loadBalancer.enable-backend, with: { required: false } }
    gate: [controlplane.ready, etcd.healthy]
