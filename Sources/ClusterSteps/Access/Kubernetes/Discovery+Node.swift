import RunEngine

extension Discovery {
    /// The kubelet's unit, flags and configuration.
    ///
    /// It is not kept: its lines may have the password of a proxy.
    static let kubelet = Discovery("found_kubelet", Script.discoverKubelet, isKept: false)
    /// The versions of the kubelet, kubeadm and containerd, whose binaries are slow to start.
    static let versions = Discovery("found_versions", Script.discoverVersions, isKept: true)

    /// The flags in the manifests of the control plane; they may have passwords too.
    static func flags(in kubernetes: String) -> Discovery {
        Discovery("found_flags", Script.discoverFlags, [kubernetes], isKept: false)
    }

    /// The certificates and the key of admin.conf, which never leave the host.
    static func credentials(in kubernetes: String) -> Discovery {
        Discovery("found_credentials", Script.discoverCredentials, [kubernetes], isKept: false)
    }
}
