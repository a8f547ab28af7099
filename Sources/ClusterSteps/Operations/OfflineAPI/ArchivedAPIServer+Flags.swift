import ClusterModel

extension ArchivedAPIServer {
    /// Prefixes of flags that refer to the outside world, or that the isolation sets itself.
    private static let flagsOfTheWorld = [
        "advertise-", "anonymous-", "api-audiences", "audit-", "authentication-", "authorization-", "bind-", "cert-dir",
        "client-ca-", "egress-", "enable-priority-", "encryption-", "endpoint-reconciler-", "etcd-ca", "etcd-cert",
        "etcd-compaction-", "etcd-key", "etcd-servers", "external-", "kubelet-", "log", "oidc-", "peer-", "profiling",
        "proxy-client-", "request-timeout", "requestheader-", "secure-port", "service-account-", "shutdown-", "tls-",
        "token-", "tracing-", "watch-cache",
    ]

    /// The same keys, with another version and those of its flags that can have their effect in isolation.
    func with(_ all: [String: [String]], version: ProgramVersion) -> ArchivedAPIServer {
        var flags = all.filter { name, _ in
            !name.hasSuffix("-file") && !Self.flagsOfTheWorld.contains(where: name.hasPrefix)
        }
        // A plugin must not be enabled and disabled at once.
        let plugins = (flags["enable-admission-plugins"] ?? []).flatMap { $0.split(separator: ",") }.map(String.init)
        let usable = plugins.filter {
            !OfflineAPIServer.disabledPlugins(of: version).contains($0) && !Self.pluginsWithFiles.contains($0)
        }
        flags["enable-admission-plugins"] = usable.isEmpty ? nil : [usable.joined(separator: ",")]
        var server = self
        server.version = version
        server.flags = flags.sorted { $0.key < $1.key }.flatMap { name, values in values.map { "--\(name)=\($0)" } }
        return server
    }

    private static let pluginsWithFiles = ["EventRateLimit", "ImagePolicyWebhook"]
}
