# Changes flags, volumes and files of the control plane: `--set file=settings.yaml`. A master that does not serve with them rolls back,
# and the run stops there. `--set adopt=true` makes kubeadm keep what all masters got by hand.
format: 1
runbook: control-plane-settings
summary: Apply a file of control plane settings, one master at a time, with automatic rollback.
inputs:
  file:
    type: file
    default: ""
    summary: the file of wanted settings
  adopt:
    type: boolean
    default: false
    summary: "true: write the flags and volumes that all masters got by hand to kubeadm-config"
  timeout:
    type: duration
    default: 1m
    summary: how long a component may take to serve, once the old one has stopped
  acceptLoss:
    type: strings
    default: []
    summary: flags of the API server whose values may be dropped, by the names that the refusal gives
stages:
  # This is also the way back from a wrong setting, so what that has broken does not keep it from starting.
  - name: Ready
    when: "${inputs.file}"
    on: controller
    require:
      - { uses: controlplane.ready, with: { repairing: true } }
      - { uses: controlplane.alike, with: { repairing: true } }
      - etcd.healthy

  - name: Masters
    when: "${inputs.file}"
    on: masters
    takeOut: [api, etcd]
    steps:
      - { uses: controlplane.settings, with: { file: "${inputs.file}", timeout: "${inputs.timeout}", acceptLoss: "${inputs.acceptLoss}" } }

  # Last, so that no upgrade is given settings that were never seen to work. Adopting needs only this stage, and so works
  # while a master is dead and waits for its replacement.
  - name: Keep them for upgrades
    on: controller
    steps:
      - { uses: kubeadm.settings, with: { file: "${inputs.file}", adopt: "${inputs.adopt}" } }
