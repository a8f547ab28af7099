# Changes flags, volumes and files of the control plane: `--set file=settings.yaml`. A master that does not serve with them rolls back,
# and the run stops there.
format: 1
runbook: control-plane-settings
summary: Apply a file of control plane settings, one master at a time, with automatic rollback.
inputs:
  file:
    type: file
    required: true
    summary: the file of wanted settings
  timeout:
    type: duration
    default: 1m
    summary: how long a component may take to serve, once the old one has stopped
stages:
  - name: Ready
    on: controller
    require: [controlplane.ready, etcd.healthy]

  - name: Masters
    on: masters
    takeOut: [api, etcd]
    steps:
      - { uses: controlplane.settings, with: { file: "${inputs.file}", timeout: "${inputs.timeout}" } }

  # Last, so that no upgrade is given settings that were never seen to work.
  - name: Keep them for upgrades
    on: controller
    steps:
      - { uses: kubeadm.settings, with: { file: "${inputs.file}" } }
