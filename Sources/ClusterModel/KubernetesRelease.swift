/// What one minor release of Kubernetes no longer accepts: the one table that upgrade readiness is checked against.
///
/// A release's own binaries check flags and gates better. The table is for plans, which are made before those are on any host.
package struct KubernetesRelease: Sendable, CustomStringConvertible {
    package let minor: Int
    /// By component.
    package var removedFlags: [String: [String]] = [:]
    /// Feature gates of all components except kubeadm.
    package var removedGates: [String] = []
    package var removedKubeadmGates: [String] = []
    /// As `GROUP/VERSION`.
    package var removedAPIs: [String] = []
    /// What to check by hand, by component and the flag that shows that it matters.
    package var warningsByFlag: [String: [String: String]] = [:]
    /// False while upstream's notes on it are a draft.
    package var isComplete = true

    package var description: String { "1.\(minor)" }

    /// In these minors kubeadm refuses kernels older than 4.19 (system-validators 1.9); later ones only warn (#131919).
    package static let refusingOldKernels = 32...33
    /// `kubeadm upgrade` checks the kernel only from 1.33 on (#129401).
    package static let refusingOldKernelsInUpgrades = 33
    /// From this minor on, the kubelet refuses a static pod that names a Secret, a ConfigMap or a service account (#131837).
    package static let firstWithSelfContainedStaticPods = 34
    /// From this minor on, kubeadm and the kubelet refuse cgroup v1: `failCgroupV1` is true by default.
    package static let firstWithoutCgroupV1 = 35
    /// kubeadm's `ContainerRuntimeVersion` warns of containerd 1.x from this minor on.
    package static let firstWarningOfContainerd = 35
    /// From this minor on, kubeadm refuses containerd 1.x (#139122).
    package static let firstRefusingContainerd = 38
    /// From this minor on, kube-proxy's mode `ipvs` is deprecated (KEP 5495).
    package static let firstDeprecatingIPVS = 35
    /// From this minor on, kubeadm writes kube-proxy's mode, because the default is to become nftables (#139777).
    package static let firstNamingProxyMode = 37
    /// From this minor on, `SELinuxMount` is on, and pods with different labels cannot share a volume.
    package static let firstWithSELinuxMount = 37
    /// From this release on, the kubelet does not start if its subordinate ids reach the largest one (#141345).
    package static let firstRefusingLargestID = ProgramVersion(1, 37, 3)
    /// kubeadm takes this flag out of its own `kubeadm-flags.env` when the kubelet loses it.
    package static let kubeletFlagThatKubeadmRemoves = "pod-infra-container-image"

    /// The releases after one minor version, up to and including another.
    package static func between(_ present: Int, and destination: Int) -> [KubernetesRelease] {
        all.filter { $0.minor > present && $0.minor <= destination }
    }

    package static func of(minor: Int) -> KubernetesRelease? { all.first { $0.minor == minor } }

    /// Sources: `CHANGELOG-1.N.md` of kubernetes/kubernetes, whose pull requests the numbers name; for gates up to 1.36, the difference
    /// between the feature lists in two releases' source; for APIs, the lifecycle markers of kubernetes/api.
    private static let all = [
        KubernetesRelease(
            minor: 32,
            removedGates: [
                "CloudDualStackNodeIPs", "DRAControlPlaneController", "HPAContainerMetrics", "KMSv2", "KMSv2KDF",
                "LegacyServiceAccountTokenCleanUp", "MinDomainsInPodTopologySpread", "NewVolumeManagerReconstruction",
                "NodeOutOfServiceVolumeDetach", "PodHostIPs", "ServerSideApply", "ServerSideFieldValidation",
                "StableLoadBalancerNodeSet", "ValidatingAdmissionPolicy", "ZeroLimitedNominalConcurrencyShares",
            ],
            removedAPIs: ["coordination.k8s.io/v1alpha1", "flowcontrol.apiserver.k8s.io/v1beta3"]
        ),
        KubernetesRelease(
            minor: 33,
            removedFlags: ["kube-apiserver": ["cloud-config", "cloud-provider"]],
            removedGates: [
                "APIListChunking", "AdmissionWebhookMatchConditions", "AggregatedDiscoveryEndpoint", "AppArmor",
                "AppArmorFields", "CPUManager", "DisableCloudProviders", "DisableKubeletCloudCredentialProviders",
                "EfficientWatchResumption", "JobPodFailurePolicy", "KubeProxyDrainingTerminatingNodes",
                "PDBUnhealthyPodEvictionPolicy", "PersistentVolumeLastPhaseTransitionTime", "RemainingItemCount",
                "VolumeCapacityPriority", "WatchBookmark",
            ],
            removedKubeadmGates: ["EtcdLearnerMode"]
        ),
        KubernetesRelease(
            minor: 34,
            removedFlags: ["kubelet": ["cloud-config", "register-schedulable"]],
            removedGates: [
                "DevicePluginCDIDevices", "ElasticIndexedJob", "LegacySidecarContainers", "PodDisruptionConditions",
                "StatefulSetStartOrdinal",
            ],
            removedAPIs: ["networking.k8s.io/v1alpha1"]
        ),
        KubernetesRelease(
            minor: 35,
            removedFlags: ["kubelet": [kubeletFlagThatKubeadmRemoves]],
            removedGates: [
                "AllowServiceLBStatusOnNonLB", "ComponentSLIs", "CronJobsScheduledAnnotation", "LoadBalancerIPMode",
                "PodIndexLabel", "ProbeHostPodSecurityStandards", "SizeMemoryBackedVolumes", "StatefulSetAutoDeletePVC",
                "StrictCostEnforcementForVAP", "StrictCostEnforcementForWebhooks", "UserNamespacesPodSecurityStandards",
            ],
            removedKubeadmGates: ["WaitForAllControlPlaneComponents"],
            removedAPIs: ["storage.k8s.io/v1alpha1", "storagemigration.k8s.io/v1alpha1"]
        ),
        KubernetesRelease(
            minor: 36,
            removedGates: [
                "CSIMigrationPortworx", "HonorPVReclaimPolicy", "InPlacePodVerticalScalingAllocatedStatus",
                "InTreePluginPortworxUnregister", "MemoryManager", "ServiceTrafficDistribution",
                "StructuredAuthorizationConfiguration", "TopologyAwareHints", "WatchFromStorageWithoutResourceVersion",
            ],
            removedKubeadmGates: ["ControlPlaneKubeletLocalMode"],
            removedAPIs: ["scheduling.k8s.io/v1alpha1"],
            warningsByFlag: [
                // #137379
                "kube-apiserver": [
                    "admission-control-config-file":
                        "does not start with a webhook configuration of apiserver.config.k8s.io/v1alpha1: give that file v1"
                ],
                // #136423
                "kube-controller-manager": [
                    "flex-volume-plugin-dir":
                        "gets no mount for FlexVolume from kubeadm: if you use such drivers, add it with control-plane-settings"
                ],
            ]
        ),
        KubernetesRelease(
            minor: 37,
            removedFlags: [
                "kube-controller-manager": ["concurrent-service-syncs"],
                // Those that came with cAdvisor (#139870).
                "kubelet": [
                    "application-metrics-count-limit", "boot-id-file", "container-hints", "containerd",
                    "containerd-namespace", "enable-load-reader", "event-storage-age-limit",
                    "event-storage-event-limit",
                    "global-housekeeping-interval", "log-cadvisor-usage", "machine-id-file",
                    "storage-driver-buffer-duration", "storage-driver-db", "storage-driver-host",
                    "storage-driver-password", "storage-driver-secure", "storage-driver-table", "storage-driver-user",
                ],
            ],
            removedGates: [
                "APIServerTracing", "AnyVolumeDataSource", "BtreeWatchCache", "ConsistentListFromCache",
                "GangScheduling", "OrderedNamespaceDeletion", "PreventStaticPodAPIReferences",
                "RelaxedDNSSearchValidation", "ResilientWatchCacheInitialization", "RetryGenerateName",
                "SidecarContainers", "StreamingCollectionEncodingToJSON", "StreamingCollectionEncodingToProtobuf",
                "WorkloadAwarePreemption",
            ],
            removedKubeadmGates: ["NodeLocalCRISocket", "PublicKeysECDSA"],
            removedAPIs: [
                "certificates.k8s.io/v1alpha1", "networking.k8s.io/v1beta1", "scheduling.k8s.io/v1alpha2",
                "storage.k8s.io/v1beta1",
            ]
        ),
        KubernetesRelease(
            minor: 38,
            removedGates: [
                "AggregatedDiscoveryRemoveBetaType", "CRDValidationRatcheting", "CustomResourceFieldSelectors",
                "DynamicResourceAllocation", "KubeletTracing", "MatchLabelKeysInPodAffinity", "PodSchedulingReadiness",
                "SeparateTaintEvictionController", "ServiceAccountTokenPodNodeInfo", "WindowsHostNetwork",
            ],
            removedAPIs: [
                "admissionregistration.k8s.io/v1alpha1", "coordination.k8s.io/v1alpha2", "resource.k8s.io/v1beta1",
            ],
            isComplete: false
        ),
    ]
}
