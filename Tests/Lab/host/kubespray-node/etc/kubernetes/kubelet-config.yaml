apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication:
  anonymous:
    enabled: false
  webhook:
    enabled: true
  x509:
    clientCAFile: /etc/kubernetes/ssl/ca.crt
authorization:
  mode: Webhook
staticPodPath: "/etc/kubernetes/manifests"
containerRuntimeEndpoint : unix:///var/run/containerd/containerd.sock
rotateCertificates: true
address: "@ADDRESS@"
clusterDomain: cluster.local
clusterDNS:
- 10.96.0.10
# What a host in a container needs.
cgroupDriver: cgroupfs
failCgroupV1: false
localStorageCapacityIsolation: false
