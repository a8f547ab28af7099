format: 1
apiServer: { remove: [cloud-provider, runtime-config] }
scheduler: { remove: [feature-gates] }
controllerManager: { remove: [feature-gates] }
kubelet: { remove: [featureGates.AppArmor] }
kubeProxy: { remove: [featureGates.KubeProxyDrainingTerminatingNodes] }
