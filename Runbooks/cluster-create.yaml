# Source: kubernetes.io "Creating Highly Available Clusters with kubeadm".
format: 1
runbook: cluster-create
summary: Create a highly available cluster on empty hosts.
group: nodes
useWhen: You have new hosts, and no cluster yet.
impact: >-
  Installs packages and changes system settings on all hosts. If a host has files from an earlier cluster, Rollbook stops, and
  never resets that host. It takes about 4 minutes on a small cluster.
description: >-
  Prepares the hosts, configures the load balancers, and starts an external etcd if the inventory has one. Runs kubeadm, applies
  a CNI plugin, and tests the pod network, a Service, DNS and a backup.
prerequisites:
  - The hosts have a supported system, and no files of any cluster.
  - This machine has the manifest of a CNI plugin.
instead:
  - if: the cluster exists, and you want more nodes
    run: node-join
examples:
  - purpose: Create a cluster with flannel.
    flags: "--version 1.34.3 --cni-manifest kube-flannel.yml"
  - purpose: Create one without kube-proxy.
    flags: "--version 1.34.3 --cni-manifest cilium.yaml --skip-phases addon/kube-proxy"
failures:
  - code: 4
    cause: A host has files from an earlier cluster.
    fix: Reinstall it, or remove it from the inventory.
  - code: 4
    cause: A Kubernetes binary refuses one of your settings. No cluster was created.
    fix: Run `rollbook abandon RUN`, fix the cause, and start again.
  - code: 5
    cause: kubeadm failed. If it had added an etcd learner, that learner is removed.
    fix: Fix the cause, then run `rollbook resume RUN --retry STEP`. The step first cleans up its own attempt.
  - code: 14
    cause: A node is not Ready, or pods cannot reach each other, a Service or DNS.
    fix: Look at the pods of the CNI plugin, kube-proxy and CoreDNS, then run `rollbook resume RUN`.
rollback: None. Rollbook never deletes a cluster.
seeAlso: Docs/Creation.md

needs: [no-cluster]

inputs:
  version:
    type: kubernetesVersion
    required: true
    summary: The version of Kubernetes.
  network:
    type: file
    default: kube-flannel.yml
    flag: cni-manifest
    summary: The rendered manifest of a CNI plugin, on this machine.
  endpoint:
    type: dnsName
    default: ""
    flag: control-plane-endpoint
    summary: The DNS name of the API; by default, api.CLUSTER.internal. Nodes that cannot resolve it get it in /etc/hosts.
  repository:
    shared: true
  registry:
    type: registry
    default: registry.k8s.io
    flag: image-repository
    summary: The registry of the Kubernetes images.
  etcdImageTag:
    type: imageTag
    default: ""
    summary: The tag of etcd's image, if not kubeadm's default. It stays pinned in upgrades.
  corednsImageTag:
    type: imageTag
    default: ""
    summary: The tag of CoreDNS's image, if not kubeadm's default. It stays pinned in upgrades.
  kubelet:
    type: file
    default: ""
    flag: kubelet-config
    summary: A file with keys of the KubeletConfiguration.
  settings:
    type: file
    default: ""
    summary: A file with settings, as for `control-plane-settings`.
  dnsDomain:
    type: dnsName
    default: cluster.local
    flag: service-dns-domain
    summary: The domain of the names of Services.
  names:
    shared: true
  encryptSecrets:
    type: boolean
    default: true
    summary: Do not create a key, so that Secrets are not encrypted unless the settings say so.
  auditLog:
    type: boolean
    default: true
    summary: Do not write an audit log, unless the settings describe one.
  skipPhases:
    type: strings
    default: []
    summary: Phases of `kubeadm init` to skip.
  ignorePreflightErrors:
    shared: true

stages:
  - name: Prepare the hosts
    on: masters:workers:etcd
    steps:
      - uses: node.prepare
        with:
          version: "${inputs.version}"
          repository: "${inputs.repository}"
          registry: "${inputs.registry}"
          etcdImageTag: "${inputs.etcdImageTag}"
          corednsImageTag: "${inputs.corednsImageTag}"
          endpoint: "${inputs.endpoint}"
          network: "${inputs.network}"

  - name: Settings
    on: masters
    steps:
      - uses: cluster.prepare-settings
        with:
          version: "${inputs.version}"
          registry: "${inputs.registry}"
          file: "${inputs.settings}"
          kubelet: "${inputs.kubelet}"
          auditLog: "${inputs.auditLog}"
          etcdImageTag: "${inputs.etcdImageTag}"
          ignorePreflightErrors: "${inputs.ignorePreflightErrors}"

  - name: Load balancers
    on: loadBalancers
    serial: 1
    steps:
      - uses: loadBalancer.install
      - uses: loadBalancer.configure-proxy
      - uses: loadBalancer.configure-ingress
      - uses: loadBalancer.configure-vip

  # The first member makes the authority, and the others get it from there.
  - name: External etcd
    on: etcd:!masters
    serial: 1
    steps:
      - uses: etcd.create
        with:
          version: "${inputs.version}"
          registry: "${inputs.registry}"
          etcdImageTag: "${inputs.etcdImageTag}"
          file: "${inputs.settings}"
          kubelet: "${inputs.kubelet}"

  - name: First master
    on: masters[0]
    steps:
      - uses: cluster.init
        with:
          version: "${inputs.version}"
          registry: "${inputs.registry}"
          etcdImageTag: "${inputs.etcdImageTag}"
          corednsImageTag: "${inputs.corednsImageTag}"
          endpoint: "${inputs.endpoint}"
          kubelet: "${inputs.kubelet}"
          file: "${inputs.settings}"
          dnsDomain: "${inputs.dnsDomain}"
          names: "${inputs.names}"
          encryptSecrets: "${inputs.encryptSecrets}"
          auditLog: "${inputs.auditLog}"
          skipPhases: "${inputs.skipPhases}"
          ignorePreflightErrors: "${inputs.ignorePreflightErrors}"
      - { uses: network.apply, with: { manifest: "${inputs.network}" } }

  - name: Other masters
    on: masters[1:]
    serial: 1
    steps:
      - { uses: node.join, with: { creating: true, ignorePreflightErrors: "${inputs.ignorePreflightErrors}" } }

  - name: Workers
    on: workers
    parallel: 10
    steps:
      - { uses: node.join, with: { creating: true, ignorePreflightErrors: "${inputs.ignorePreflightErrors}" } }

  - name: Pod network, Services and DNS
    on: controller
    steps:
      - uses: dns.spread
      - uses: network.prove

  - name: Everything is ready
    on: masters:workers
    gate: [node.ready, controlplane.ready, etcd.healthy]

  - name: kube-vip
    on: masters
    steps:
      - { uses: kubevip.install, with: { joining: true } }

  - name: First backup
    deferred: true
    include: nightly-backup

  - name: Prove the backup
    on: controller
    onFailure: continue
    steps:
      - uses: backup.prove
