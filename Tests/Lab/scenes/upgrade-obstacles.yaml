# Settings that work in Kubernetes 1.31, and break on the way to 1.34.
format: 1
apiServer:
  flags:
    cloud-provider: external
    runtime-config: coordination.k8s.io/v1alpha1=true
scheduler:
  flags: { feature-gates: MinDomainsInPodTopologySpread=true }
controllerManager:
  # No rule knows this one: the gate still exists in 1.34, but can no longer be turned off.
  flags: { feature-gates: SidecarContainers=false }
