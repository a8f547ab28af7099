# Makes a highly available cluster of the inventory's bare hosts. A host with traces of any cluster refuses the run, and is never reset.
#
# Source: kubernetes.io "Creating Highly Available Clusters with kubeadm".
format: 1
runbook: cluster-create
summary: Create a cluster from bare hosts, from the container runtime to the first proven backup.
inputs:
  version:
    type: kubernetesVersion
    required: true
    summary: the version of Kubernetes
  network:
    type: file
    default: kube-flannel.yml
    summary: the rendered manifest of a CNI, on the controller
  endpoint:
    type: dnsName
    default: ""
    summary: the DNS name of the API, by default api.CLUSTER.internal; nodes that cannot resolve it get it in /etc/hosts
  repository:
    type: url
    default: ""
    summary: a mirror of the Kubernetes packages
  registry:
    type: registry
    default: registry.k8s.io
    summary: where the Kubernetes images come from
  etcdImageTag:
    type: imageTag
    default: ""
    summary: the tag of etcd's image, if not kubeadm's default; it stays pinned in upgrades
  corednsImageTag:
    type: imageTag
    default: ""
    summary: the same for CoreDNS
  kubelet:
    type: file
    default: ""
    summary: a file with keys of the KubeletConfiguration
  settings:
    type: file
    default: ""
    summary: a file of settings, as for control-plane-settings
  dnsDomain:
    type: dnsName
    default: cluster.local
    summary: the domain of the names of Services
  names:
    type: strings
    default: []
    summary: more names and addresses for the API's certificate
  encryptSecrets:
    type: boolean
    default: true
    summary: "false: make no key, and store Secrets as they are unless the settings say otherwise"
  auditLog:
    type: boolean
    default: true
    summary: "false: no audit log but what the settings describe"
  skipPhases:
    type: strings
    default: []
    summary: "phases of kubeadm init to leave out; for a CNI that replaces it: addon/kube-proxy"
  ignorePreflightErrors:
    type: strings
    default: []
    summary: kubeadm's own checks that may fail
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

  - name: First backup
    deferred: true
    include: nightly-backup

  - name: Prove the backup
    on: controller
    onFailure: continue
    steps:
      - uses: backup.prove
