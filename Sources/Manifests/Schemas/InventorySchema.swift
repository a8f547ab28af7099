import ClusterModel

/// The keys of inventories; Inventory/README.md says more about each.
enum InventorySchema {
    static func top(checks names: [String]) -> [SchemaField] {
        let checks = names.map { SchemaField($0, .mapping(check), "One check.") }
        return [
            SchemaField("format", .raw(["const": .integer(1)]), required: true, "The version of this format."),
            SchemaField("cluster", .mapping(cluster), required: true, "The cluster as a whole."),
            SchemaField("ssh", .mapping(ssh), "How to log in to every host."),
            SchemaField("masters", .list(.mapping(host)), required: true, "Control plane hosts, at least one."),
            SchemaField("workers", .list(.mapping(host)), "Worker nodes."),
            SchemaField("loadBalancers", .list(listedHost), "Hosts in front of the API servers, which hold the VIP."),
            SchemaField("etcd", .list(listedHost), "All etcd members, if etcd does not run on exactly the masters."),
            SchemaField("ingress", .list(.mapping(ingress)), "Ports of the load balancers that lead to the workers."),
            SchemaField("hooks", .list(.mapping(hook)), "Your own commands around hosts that leave service."),
            SchemaField("paths", .mapping(paths), "Where files are on the hosts."),
            SchemaField("backup", .mapping(backup), "What the nightly backup saves and keeps."),
            SchemaField("notify", .mapping(notify), "Where to send notifications about runs."),
            SchemaField("drills", .mapping(drills), "What a failover may cost clients."),
            SchemaField("preflight", .mapping(checks), "Exceptions for preflight checks, by name."),
            SchemaField(
                "silence",
                .mapping(silence),
                "Findings of health and warnings of advise to leave out, by name."
            ),
        ]
    }

    static let silence = Silences.names.map { SchemaField($0, .text, "Why this is as it should be.") }

    static let ingress = [
        SchemaField("port", port, required: true, "The port that clients use, on the VIP."),
        SchemaField("nodePort", port, required: true, "The port of the workers that it leads to."),
        SchemaField("check", .text, "The path that the health check asks for over HTTP; without it, it only connects."),
        SchemaField("checkPort", port, "Where the health check goes, by default nodePort."),
        SchemaField("proxyProtocol", .boolean, "Whether to tell the client's address by the PROXY protocol."),
    ]

    static let hook = [
        SchemaField("name", .hostName, required: true, "Unique among the hooks; plans and messages show it."),
        SchemaField("hosts", .text, required: true, "A selector, such as workers."),
        SchemaField("labels", .entries(.word), "Only the hosts that have all of these labels."),
        SchemaField("duties", .list(words(HostDuty.self)), "Only when a host stops one of these, by default any."),
        SchemaField("together", .boolean, "Whether several of its hosts may be in one batch, by default false."),
        SchemaField("waitFor", .mapping(hookCommand), "Repeated until it exits with 0, before a host leaves service."),
        SchemaField("before", .mapping(hookCommand), "Runs once before a host leaves service."),
        SchemaField("after", .mapping(hookCommand), "Runs once after the host is back in service."),
    ]

    static let hookCommand = [
        SchemaField("run", .text, required: true, "A shell script. Plans contain it, so write no secrets here."),
        SchemaField(
            "on",
            words(HostHook.Place.self),
            "Where it runs, by default host; controller is the admin machine."
        ),
        SchemaField("timeout", .duration, "By default 30m for waitFor, and 5m for before and after."),
    ]

    static let drills = [
        SchemaField("budget", .duration, "The longest gap for new connections that passes, by default 5s."),
        SchemaField("keptBudget", .duration, "The same for open connections, by default 10s."),
        SchemaField("limit", .duration, "The gap at which a drill is aborted, by default 15s."),
    ]

    static let check = [
        SchemaField("severity", words(CheckPolicy.Severity.self), "How severe its findings are, by default fail."),
        SchemaField("fix", .boolean, "Whether a run with fix=true may fix this, by default true."),
    ]

    static let cluster = [
        SchemaField("id", .name, required: true, "The cluster's permanent name."),
        SchemaField("topology", words(EtcdTopology.self), "Whether etcd runs on the masters or on hosts of its own."),
        SchemaField("vip", .text, "The virtual address of the API; not the address of a host."),
        SchemaField("apiPort", port, "The port of the API servers, by default 6443."),
        SchemaField("loadBalancerPort", port, "The port of the VIP and the load balancers, by default apiPort."),
        SchemaField("timeZone", .text, "The zone of maintenance windows, such as Asia/Seoul; by default UTC."),
        SchemaField(
            "binaries",
            .text,
            "A URL or a local folder with Kubernetes' releases, for nodes without packages."
        ),
        SchemaField("settleTimeout", .duration, "How long a run waits for what worked before it; by default 5m."),
        SchemaField(
            "networks",
            .mapping([
                SchemaField("nodes", range, "The range of the hosts."),
                SchemaField("pods", range, "The pod range."),
                SchemaField("services", range, "The service range."),
            ]),
            "Ranges of addresses, which must not overlap."
        ),
    ]

    /// A host, or the name of one that another group lists.
    static let listedHost = SchemaShape.either([.hostName, .mapping(host)])

    static let host = [
        SchemaField("name", .hostName, required: true, "Unique in the file, and permanent."),
        SchemaField("address", .text, required: true, "Where to connect to: IPv4, IPv6 or a DNS name."),
        SchemaField("clusterAddress", .text, "The address that other hosts use for it, if different."),
        SchemaField("ssh", .mapping(ssh + [hostKeyAlias]), "How to log in to this host; overrides the common section."),
        SchemaField(
            "labels",
            .entries(.word),
            "Free text; batches of workers count for each value of the label group."
        ),
    ]

    static let hostKeyAlias = SchemaField("hostKeyAlias", .text, "The name to look for in known hosts.")

    static let ssh = [
        SchemaField("user", .text, "The login name."),
        SchemaField("port", port, "The port of sshd, by default 22."),
        SchemaField("identityFile", .text, "The private key."),
        SchemaField("identityFiles", .list(.text), "Several private keys."),
        SchemaField("passphraseFile", .text, "Contains the passphrase of the identity files in the same section."),
        SchemaField("agent", .boolean, "Whether to offer the keys of ssh-agent."),
        SchemaField(
            "knownHosts",
            .either([.text, .list(.text)]),
            "Known host keys; a host with any other key is refused."
        ),
        SchemaField("jump", .list(.text), "Jump hosts: names of hosts, or user@address:port."),
        SchemaField("become", words(BecomeWord.self), "How to become root."),
        SchemaField("becomePasswordFile", .text, "Contains the password for sudo."),
        SchemaField("connectTimeout", .duration, "Timeout for connecting, and again for login; by default 10s."),
        SchemaField(
            "timeoutFactor",
            .number(TimeoutFactor.range),
            "Multiplies the timeouts of what Rollbook reads on a slow host; by default 1."
        ),
    ]

    static let paths = [
        SchemaField("etcdData", .hostPath, "etcd's data directory."),
        SchemaField("pki", .hostPath, "Certificates and keys."),
        SchemaField("kubernetes", .hostPath, "Manifests and kubeconfig files."),
        SchemaField("haproxy", .hostPath, "HAProxy's configuration."),
        SchemaField("keepalived", .hostPath, "keepalived's configuration."),
        SchemaField("nginx", .hostPath, "nginx's configuration."),
        SchemaField("patches", .hostPath, "kubeadm's patches, for every upgrade and join."),
    ]

    static let backup = [
        SchemaField(
            "etcd",
            .mapping([
                SchemaField(
                    "from",
                    words(BackupPolicy.SnapshotSource.self),
                    "Take a snapshot of every member, or of one."
                )
            ]),
            "Which members to save."
        ),
        SchemaField("encryption", words(BackupPolicy.Encryption.self), "Whether backups are encrypted."),
        SchemaField("recipients", .list(.text), "Who can decrypt: age or SSH public keys."),
        SchemaField("whenDegraded", words(BackupPolicy.WhenDegraded.self), "What to do if a member is down."),
        SchemaField("interval", .duration, "How often backups are expected, by default 24h."),
        SchemaField("lockTimeout", .duration, "How long a backup and another run wait for each other, by default 10m."),
        SchemaField("keepRuns", .number(10...1_000_000), "Keep the journals of this many backup runs, by default 500."),
        SchemaField("retention", retention, "How long backups are kept."),
        SchemaField("verify", .mapping(verification), "How each new backup is tested."),
        SchemaField("copies", .list(.mapping(copy)), "Other places that keep encrypted copies."),
        SchemaField("metricsFile", .text, "Takes the metrics of backups in place of notify.metricsFile."),
        SchemaField(
            "ping",
            .mapping([SchemaField("url", .text, required: true, "Its http or https address.")]),
            "A dead-man switch for backups."
        ),
        SchemaField("recipientsFile", .text, "Never read: put the keys under recipients."),
    ]

    static let verification = [
        SchemaField(
            "level",
            .number(2...4),
            "3 restores it in a temporary etcd, 4 lets its API server read it; by default 2."
        ),
        SchemaField("identity", .text, "The age key on the admin machine, for encrypted backups."),
        SchemaField("every", .duration, "Test only this often, such as 24h; by default, each backup is tested."),
    ]

    static let retention = SchemaShape.mapping([
        SchemaField("last", count, "Keep this many of the newest backups, by default 3."),
        SchemaField("hourly", count, "Keep the newest of each hour, for this many hours, by default 0."),
        SchemaField("daily", count, "Keep the newest of each day, for this many days, by default 7."),
        SchemaField("weekly", count, "Keep the newest of each week, for this many weeks, by default 5."),
        SchemaField("monthly", count, "Keep the newest of each month, for this many months, by default 12."),
        SchemaField("minGood", .number(1...100_000), "Always keep at least this many good backups, by default 3."),
    ])

    static let copy = [
        SchemaField("name", .hostName, required: true, "Permanent; backups list shows it."),
        SchemaField(
            "to",
            .text(pattern: "^(ssh://[^/]+/|rclone:[^:]+:)"),
            required: true,
            "ssh://user@host/folder, or rclone:remote:path."
        ),
        SchemaField("ssh", .mapping(ssh + [hostKeyAlias]), "How to log in there; overrides the common section."),
        SchemaField("rcloneConfig", .text, "rclone's configuration file, with the credentials."),
        SchemaField(
            "retention",
            .either([retention, .words(["none"])]),
            "How long copies are kept there; with none, Rollbook never removes anything."
        ),
    ]

    static let notify = [
        SchemaField("webhooks", .list(.mapping(webhook)), "URLs that get a POST request."),
        SchemaField("commands", .list(.mapping(command)), "Commands to run."),
        SchemaField("pings", .list(.mapping(ping)), "Dead man's switches, pinged at every start and end."),
        SchemaField("metricsFile", .text(pattern: "\\.prom$"), "For node_exporter's textfile collector."),
    ]

    static let webhook =
        address + [
            SchemaField(
                "preset",
                words(NotifyPolicy.Preset.self),
                "The format that the receiver understands, by default generic."
            ),
            SchemaField("secretFile", .text, "Contains the key that signs the requests."),
        ] + filter

    static let command =
        [SchemaField("command", .list(.text), required: true, "The absolute path of a binary and its arguments.")]
        + filter

    static let ping = address + [runbooks]

    private static let address = [
        SchemaField("url", .text(pattern: "^https?://"), "The address."),
        SchemaField("urlFile", .text, "Contains the address."),
    ]

    private static let filter = [
        SchemaField(
            "on",
            .list(words(NotifyPolicy.Occasion.self)),
            "When to notify, by default on failure and partial."
        ),
        runbooks,
    ]

    private static let runbooks = SchemaField(
        "runbooks",
        .list(.name),
        "Notify about these runbooks only, by default about all."
    )

    private static let port = SchemaShape.number(1...65535)
    private static let count = SchemaShape.number(0...100_000)
    private static let range = SchemaShape.text(pattern: "^[0-9a-f.:]+/[0-9]+$")

    private static func words<Choice: CaseIterable & RawRepresentable<String>>(_: Choice.Type) -> SchemaShape {
        .words(Choice.allCases.map(\.rawValue))
    }
}
