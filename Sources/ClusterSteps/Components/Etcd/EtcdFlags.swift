import ClusterModel

/// The changes to etcd's flags that an upgrade to a release requires.
///
/// Source: the flags that etcd 3.5.33, 3.6.13 and 3.7.1 define, and 3.6's `ExperimentalFlagToFeatureMap`.
enum EtcdFlags {
    /// 3.6 has no v2 API and no v2 proxy; these values switched them off.
    private static let switchesOfV2 = ["enable-v2": "false", "experimental-enable-v2v3": "", "proxy": "off"]
    private static let settingsOfV2Proxy = [
        "proxy-dial-timeout", "proxy-failure-wait", "proxy-read-timeout", "proxy-refresh-interval",
        "proxy-write-timeout",
    ]
    /// These flags matter only at a member's very first start.
    private static let discovery = ["discovery", "discovery-proxy"]

    private static let experimental = "experimental-"
    /// The experimental flags that became feature gates; every other one only loses its prefix.
    private static let featureGates = [
        "compact-hash-check-enabled": "CompactHashCheck", "enable-lease-checkpoint": "LeaseCheckpoint",
        "enable-lease-checkpoint-persist": "LeaseCheckpointPersist", "initial-corrupt-check": "InitialCorruptCheck",
        "stop-grpc-service-on-defrag": "StopGRPCServiceOnDefrag",
        "txn-mode-write-with-shared-buffer": "TxnModeWriteWithSharedBuffer",
    ]

    /// Whether experimental flags need their new names: 3.7 has only the new ones, and 3.6 refuses the old ones if kubeadm writes the new.
    static func areRenamed(for release: EtcdRelease, beside kubernetes: KubernetesVersion?) -> Bool {
        guard release == .v36 else { return release.minor > EtcdRelease.v36.minor }
        return kubernetes.map(release.isBrought) == true
    }

    /// Drops the flags that `release` lacks; with `renames`, experimental flags get the names that they have from 3.6 on.
    ///
    /// - Throws: a refusal if the v2 API is in use, because only its users can decide what happens to their data.
    static func change(
        of flags: [String: String],
        for release: EtcdRelease,
        renames: Bool
    ) throws(OperatorMessage) -> ControlPlaneSettings.Part {
        var change = ControlPlaneSettings.Part(.etcd)
        guard release.minor >= EtcdRelease.v36.minor else { return change }
        var gates = (flags["feature-gates"] ?? "").split(separator: ",").map(String.init)
        for (name, value) in flags.sorted(by: { $0.key < $1.key }) {
            if let off = switchesOfV2[name] {
                guard value.lowercased() == off else {
                    throw .refusal(
                        "etcd runs with --\(name)=\(value), and \(release) has no v2 API",
                        next:
                            "delete what is in etcd's v2 store (etcdutl check v2store shows it), then remove that flag"
                    )
                }
                change.removedFlags.append(name)
            } else if isGone(name, value, in: release) {
                change.removedFlags.append(name)
            } else if renames, name.hasPrefix(experimental) {
                change.removedFlags.append(name)
                let plain = String(name.dropFirst(experimental.count))
                guard let gate = featureGates[plain] else {
                    change.flags[plain] = flags[plain] ?? value
                    continue
                }
                if !gates.contains(where: { $0.hasPrefix(gate + "=") }) { gates.append("\(gate)=\(value)") }
                change.flags["feature-gates"] = gates.joined(separator: ",")
            }
        }
        return change
    }

    private static func isGone(_ name: String, _ value: String, in release: EtcdRelease) -> Bool {
        if settingsOfV2Proxy.contains(name) || (name == "v2-deprecation" && value == "not-yet") { return true }
        return release.minor >= EtcdRelease.v37.minor && discovery.contains(name)
    }
}
