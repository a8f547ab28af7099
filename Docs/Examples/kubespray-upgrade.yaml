# Kubespray upgrades the nodes. Rollbook takes the backups, drains each node, and stops before the next one if the cluster got worse.
# List the masters in the same order as Kubespray's inventory does, because Kubespray must upgrade its first master first.
format: 1
runbook: kubespray-upgrade
summary: Upgrade with Kubespray, one node at a time, between backups and health checks.
needs: [kubeadm]

inputs:
  version: { type: kubernetesVersion, required: true, summary: The kube_version that you have set in Kubespray's inventory. }
  command: { type: string, required: true, summary: "Your command that upgrades one node, whose name it gets as $1." }
  deleteLocalData: { shared: true }
  allowUnmanaged: { shared: true }

stages:
  - name: Ready
    on: controller
    require: [controlplane.ready, etcd.healthy]

  - name: Backup before any change
    purpose: preparation
    include: nightly-backup

  - name: Masters, then workers
    on: masters:workers
    # Not `etcd`, which would move its leader to the end.
    takeOut:
      - api
      - pods: { deleteLocalData: "${inputs.deleteLocalData}", allowUnmanaged: "${inputs.allowUnmanaged}" }
    steps:
      - uses: shell.run
        with:
          script: 'sh -ec "$3" upgrade "$2"'
          # Kubespray installs the kubelet before it upgrades the API server.
          probe: |
            api=/etc/kubernetes/manifests/kube-apiserver.yaml
            [ "$(kubelet --version)" = "Kubernetes v$1" ] && { [ ! -e $api ] || grep -q "kube-apiserver:v$1" $api; }
          arguments: ["${inputs.version}", "${host.name}", "${inputs.command}"]
          onAdminMachine: true
          disruptive: true
          timeout: 1h
    gate:
      - { uses: node.ready, with: { version: "${inputs.version}" } }
      - { uses: controlplane.ready, with: { version: "${inputs.version}" } }
      - etcd.healthy

  - name: Backup of the new version
    purpose: preparation
    deferred: true
    include: nightly-backup
