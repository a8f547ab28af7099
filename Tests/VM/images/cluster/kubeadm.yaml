# Under emulation everything takes ten times as long, so whatever gives up or polls is made patient.
apiVersion: kubeadm.k8s.io/v1beta4
kind: InitConfiguration
localAPIEndpoint: { advertiseAddress: 10.0.2.15 }
nodeRegistration:
  name: vm
  criSocket: unix:///run/containerd/containerd.sock
  kubeletExtraArgs: [{ name: housekeeping-interval, value: 1m }]
patches: { directory: /tmp/cluster/patches }
---
apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
kubernetesVersion: "@VERSION@"
clusterName: vm
encryptionAlgorithm: ECDSA-P256
networking: { podSubnet: 10.244.0.0/16 }
dns: { disabled: true }
proxy: { disabled: true }
etcd:
  local:
    imageTag: "@ETCD@"
    extraArgs:
      - { name: heartbeat-interval, value: "1000" }
      - { name: election-timeout, value: "5000" }
apiServer:
  extraArgs:
    - { name: enable-priority-and-fairness, value: "false" }
    - { name: watch-cache, value: "false" }
    - { name: request-timeout, value: 5m }
    - { name: disable-admission-plugins, value: "ValidatingAdmissionPolicy,MutatingAdmissionPolicy" }
    - { name: runtime-config, value: "autoscaling/v1=false,autoscaling/v2=false,flowcontrol.apiserver.k8s.io/v1=false" }
    - { name: etcd-count-metric-poll-period, value: "0" }
    - { name: etcd-healthcheck-timeout, value: 30s }
    - { name: etcd-readycheck-timeout, value: 30s }
controllerManager:
  extraArgs:
    - { name: leader-elect, value: "false" }
    - { name: node-monitor-grace-period, value: 10m }
    - { name: controllers, value: "node-lifecycle-controller,serviceaccount-controller,namespace-controller" }
scheduler:
  extraArgs:
    - { name: leader-elect, value: "false" }
---
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
cgroupDriver: systemd
runtimeRequestTimeout: 10m
localStorageCapacityIsolation: false
makeIPTablesUtilChains: false
nodeLeaseDurationSeconds: 160
