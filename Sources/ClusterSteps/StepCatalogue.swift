package import ClusterModel
package import RunEngine

/// The one list of what comes with Rollbook; schemas, preflight's stages, the reference, fixtures and fuzzing are made from it.
package enum StepCatalogue {
    static let steps: [any Step.Type] = [
        AddEtcdMember.self,
        ApplySettings.self,
        CloseLoadBalancer.self,
        CollectFiles.self,
        CollectResources.self,
        CompactEtcd.self,
        CompareKeyspace.self,
        ConfigureRepository.self,
        Confirm.self,
        CopyBackup.self,
        CordonNode.self,
        DefragmentEtcd.self,
        DisarmEtcd.self,
        DrainBackend.self,
        DrainNode.self,
        EditLine.self,
        EnableBackend.self,
        EnsurePackage.self,
        EnsureService.self,
        FetchFile.self,
        InstallCertificates.self,
        JoinEtcd.self,
        MeasureAvailability.self,
        MoveEtcdLeader.self,
        OpenBackup.self,
        OpenLoadBalancer.self,
        OpenRestore.self,
        ParkControlPlane.self,
        ParkEtcd.self,
        PrepareEtcdData.self,
        PromoteEtcdMember.self,
        PublishAuthority.self,
        PublishBackup.self,
        PutFile.self,
        RebootHost.self,
        RecordSettings.self,
        RecoverAuthorities.self,
        RecoverCertificates.self,
        RecoverKubelet.self,
        RemoveEtcdMember.self,
        RenewCertificates.self,
        ReportAvailability.self,
        RequestCertificates.self,
        RestartComponent.self,
        RestoreCertificates.self,
        RestoreEtcdData.self,
        RetainBackups.self,
        RotateAuthorities.self,
        RunShell.self,
        SaveEtcdSnapshot.self,
        SetClock.self,
        SetEtcdDataAside.self,
        StartControlPlane.self,
        StartEtcd.self,
        UncordonNode.self,
        UpgradeKubeadm.self,
        UpgradeKubelet.self,
        VerifyRestored.self,
        WaitForWorkloads.self,
        WaitUntil.self,
    ]

    static let gates: [any Gate.Type] = [
        AuthorityFollowedGate.self,
        AuthoritySettledGate.self,
        ControlPlaneReadyGate.self,
        EtcdHealthyGate.self,
        EtcdQuorumGate.self,
        NodeReadyGate.self,
        PreflightGate.self,
        RemovableGate.self,
        ReplaceableGate.self,
        SnapshotReadyGate.self,
        StoppedGate.self,
        StoredMembersGate.self,
        UpgradeReadyGate.self,
        WorkloadsGate.self,
    ]

    /// In the order in which preflight runs them.
    static let checks: [any PreflightCheck.Type] = [
        CheckSudo.self,
        CheckIdentity.self,
        CheckOS.self,
        CheckHardware.self,
        CheckTime.self,
        CheckPackages.self,
        CheckRepository.self,
        CheckDisk.self,
        CheckEtcdDisk.self,
        CheckSwap.self,
        CheckModules.self,
        CheckSysctl.self,
        CheckInotify.self,
        CheckRuntime.self,
        CheckVersions.self,
        CheckResolution.self,
        CheckFirewall.self,
        CheckPorts.self,
        CheckReachability.self,
        CheckVIP.self,
        CheckLoadBalancer.self,
        CheckCertificates.self,
    ]

    package static var checkNames: [String] { checks.map { $0.name }.sorted() }

    /// One example of every fact, about a host of a cluster.
    package static func facts(about host: Host, in cluster: Cluster) -> [any Fact] {
        let (paths, api) = (cluster.paths, KubernetesAPI(on: host, in: cluster))
        return [
            APIServerReadiness(of: host, in: cluster),
            AvailabilityProbe(cluster),
            CertificateAuthority(pki: paths.pki),
            ClusterConfiguration(api),
            ClusterNodes(api),
            ClusterPods(api),
            ClusterWebhooks(api),
            ClusterWorkloads(api),
            CollectableFiles(kind: .controlPlane, paths: paths),
            ContainerRuntime(),
            ControlPlanePods(paths: paths),
            ControlPlaneState(of: host, in: cluster),
            DialledPorts(DialPlan(of: host, in: cluster)),
            DiskSpace(paths: paths),
            EtcdDiskLatency(),
            EtcdInstallation(paths: paths),
            EtcdStatus(pki: paths.pki),
            FileSize("/etc/motd"),
            FileState("/etc/motd"),
            HAProxyServers(paths),
            HardwareSize(),
            HostAddresses(paths),
            HostCertificates(paths: paths, address: host.clusterAddress),
            HostClock(),
            HostIdentity(),
            HostSecurity(of: host),
            InotifyLimits(),
            InstalledPackage("etcd"),
            InstalledVersions(paths),
            KernelModules(),
            KubeadmState(paths: paths),
            KubernetesClient(paths),
            KubernetesPackages(),
            KubernetesRepository(for: KubernetesVersion("1.32.13")),
            LoadBalancerState(paths),
            MachineIdentity(),
            NameResolution(paths: paths),
            OperatingSystem(),
            PKIState(paths),
            PackageSources(),
            PackageState(),
            PortListeners(),
            RootAccess(),
            RotationState(paths),
            ServiceState("kubelet"),
            StaticPods(api),
            SwapState(),
            SysctlState(in: cluster),
            VIPReadiness(from: host, in: cluster),
        ]
    }
}

extension StepRegistry {
    /// All kinds that come with Rollbook.
    package static let shipped: StepRegistry = {
        var registry = StepRegistry()
        for step in StepCatalogue.steps { registry.register(step) }
        for gate in StepCatalogue.gates { registry.register(gate) }
        for check in StepCatalogue.checks { registry.register(check) }
        registry.checks = StepCatalogue.checks.map { ($0.kind, $0.title) }
        return registry
    }()
}
