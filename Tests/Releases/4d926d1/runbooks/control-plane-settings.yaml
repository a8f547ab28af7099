# Changes the control plane, the kubelets and kube-proxy: `--set file=settings.yaml`. A node that does not work with the settings rolls
# back, and the run stops there. A stage for which the file has no section is left out. `--set adopt=true` makes kubeadm keep what
# all masters got by hand.
format: 1
runbook: control-plane-settings
summary: Apply a file of settings to the control plane, kubelets and kube-proxy, with automatic rollback.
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
  drainTimeout:
    type: duration
    default: 10m
    summary: how long the pods of one node may take to leave
  deleteLocalData:
    type: boolean
    default: false
    summary: "true: evict pods with emptyDir volumes too; the data in these volumes is lost"
  allowUnmanaged:
    type: boolean
    default: false
    summary: "true: delete pods that have no controller to recreate them"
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

  # After the masters, so that no upgrade is given settings that were never seen to work. Adopting needs only this stage, and so works
  # while a master is dead and waits for its replacement.
  - name: Keep them for upgrades
    on: controller
    steps:
      - { uses: kubeadm.settings, with: { file: "${inputs.file}", adopt: "${inputs.adopt}" } }

  # Before the masters, so that the first node to try them is one that the cluster can spare.
  - name: Kubelets of the workers
    when: "${inputs.file}"
    on: workers
    serial: [1, 20%]
    per: group
    takeOut:
      - pods:
          timeout: "${inputs.drainTimeout}"
          deleteLocalData: "${inputs.deleteLocalData}"
          allowUnmanaged: "${inputs.allowUnmanaged}"
    steps:
      - { uses: kubelet.settings, with: { file: "${inputs.file}", timeout: "${inputs.timeout}" } }

  - name: Kubelets of the masters
    when: "${inputs.file}"
    on: masters
    takeOut:
      - api
      - etcd
      - pods:
          timeout: "${inputs.drainTimeout}"
          deleteLocalData: "${inputs.deleteLocalData}"
          allowUnmanaged: "${inputs.allowUnmanaged}"
    steps:
      - { uses: kubelet.settings, with: { file: "${inputs.file}", timeout: "${inputs.timeout}" } }

  - name: Keep the kubelets' settings for upgrades
    when: "${inputs.file}"
    on: controller
    steps:
      - { uses: kubeadm.kubelet-settings, with: { file: "${inputs.file}" } }

  - name: kube-proxy
    when: "${inputs.file}"
    on: controller
    steps:
      - { uses: kubeProxy.settings, with: { file: "${inputs.file}", timeout: "${inputs.timeout}" } }
