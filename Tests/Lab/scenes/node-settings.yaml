format: 1
kubelet:
  set:
    failCgroupV1: false
    maxPods: 90
    imageMinimumGCAge: 5m
    logging: { verbosity: 1 }
    allowedUnsafeSysctls: [net.core.somaxconn]
kubeProxy:
  set:
    mode: nftables
    nftables: { syncPeriod: 20s }
