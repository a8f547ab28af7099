/// The operator's own commands around the turn of some hosts: one entry of the inventory's `hooks`.
package struct HostHook: Sendable, Hashable, Codable {
    /// Where a command runs.
    package enum Place: String, Sendable, Hashable, Codable, CaseIterable {
        case host
        /// The admin machine, by its name in selectors.
        case controller
    }

    package struct Command: Sendable, Hashable, Codable {
        /// The script, exactly as the inventory has it.
        package let run: String
        package let on: Place
        private let timeoutMs: Int64

        package init(run: String, on place: Place, timeout: Duration) {
            self.run = run
            on = place
            timeoutMs = timeout.milliseconds
        }

        package var timeout: Duration { .milliseconds(timeoutMs) }
    }

    /// What precedes the name of a hook in `--ignore`.
    static let ignorePrefix = "hook/"

    /// The name with which `--ignore` skips a hook's `before` or `after` command, or without `key` its condition.
    package static func ignoredName(of hook: String, command key: String? = nil) -> String {
        ignorePrefix + hook + (key.map { "/\($0)" } ?? "")
    }

    package let name: String
    package let hosts: [HostName]
    /// The hook runs if a host stops one of these.
    package var duties = HostDuty.allCases
    /// Whether several of its hosts may be in one batch.
    package var together = false
    package var waitFor: Command?
    package var before: Command?
    package var after: Command?

    package init(name: String, hosts: [HostName]) {
        self.name = name
        self.hosts = hosts
    }

    /// The names with which `--ignore` skips the commands that this hook has.
    var ignoredNames: [String] {
        let commands: [(key: String?, command: Command?)] = [(nil, waitFor), ("before", before), ("after", after)]
        return commands.filter { $0.command != nil }.map { Self.ignoredName(of: name, command: $0.key) }
    }
}

/// The duties that `takeOut` of a stage can name.
package enum HostDuty: String, Sendable, Hashable, Codable, CaseIterable { case api, etcd, pods, vip }

extension Cluster {
    /// What a host does for this cluster.
    package func duties(of host: Host) -> [HostDuty] {
        HostDuty.allCases.filter { duty in
            switch duty {
            case .api: host.has(.master)
            case .etcd: host.has(.etcd) || host.has(.master) && etcdHosts.contains { $0.name == host.name }
            case .pods: host.has(.master) || host.has(.worker)
            case .vip: host.has(.loadBalancer)
            }
        }
    }
}
