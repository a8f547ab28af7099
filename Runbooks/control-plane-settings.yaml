format: 1
runbook: control-plane-settings
summary: Change settings of the control plane, kubelets and kube-proxy.
group: configuration
useWhen: You want other flags, OIDC, an audit policy, or other settings of kubelets or kube-proxy.
impact: >-
  The API stays up. Clients reconnect their watches when an API server restarts. New kubelet settings can drain nodes, so that
  their pods move. It takes about a minute for each node that changes.
description: >-
  Edits manifests and files on one master at a time, restarts what has changed, and records the settings in `kubeadm-config`.
  Then changes kubelets and kube-proxy. If a node does not work with the settings, it is rolled back, and the run stops.
prerequisites:
  - The cluster works.
instead:
  - if: you want a new encryption key
    run: encryption-rotate
examples:
  - purpose: Apply a file of settings.
    flags: "--settings settings.yaml"
  - purpose: Make kubeadm keep the flags that were added by hand.
    flags: "--adopt"
failures:
  - code: 3
    cause: The file is not valid.
    fix: Fix the line that the message names.
  - code: 4
    cause: The file would replace encryption keys, so Secrets would be unreadable.
    fix: Remove that part, and use `encryption-rotate`.
  - code: 4
    cause: kubeadm refuses a key or a value for the kubelet.
    fix: Correct it in the file.
  - code: 5
    cause: A component did not work with the settings, and was rolled back.
    fix: Run `rollbook abandon RUN`, fix the cause, and start again.
rollback: Run it again with the old values.
seeAlso: Docs/Settings.md

needs: [kubeadm, manage-settings]

inputs:
  file:
    type: file
    default: ""
    flag: settings
    summary: The file with the settings.
  adopt:
    type: boolean
    default: false
    summary: Write the flags and volumes that all masters got by hand into `kubeadm-config`.
  timeout:
    type: duration
    default: 1m
    summary: How long a component may take to work, after the old one has stopped.
  acceptLoss:
    shared: true
    summary: Flags of the API server whose values may be dropped. The refusal gives their names.
  drainTimeout:
    shared: true
  deleteLocalData:
    shared: true
  allowUnmanaged:
    shared: true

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
