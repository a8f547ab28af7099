import ClusterModel
import YAMLParser

/// Reads inventory files, format 1; the format is specified in Inventory/README.md.
package enum InventoryLoader {
    /// Reads the bytes of an inventory and checks all that can be known without contacting anything.
    ///
    /// Guarantee: it returns or throws for any bytes whatever; it never traps, never opens a file, and its result
    /// depends on its arguments only. All problems of the file are in the error, in the order of the file.
    package static func load(
        _ bytes: [UInt8],
        path: String,
        context: InventoryContext
    ) throws(InvalidManifest) -> Inventory {
        let log = ProblemLog(SourceText(bytes, path: path))
        let found = topSection(log).flatMap { read($0, path: path, context: context) }
        guard let found, !log.hasErrors else { throw log.refusal() }
        return Inventory(
            path: path,
            cluster: found.cluster,
            notify: found.notify,
            silences: found.silences,
            scripts: found.scripts,
            warnings: log.sorted,
            digest: digest(of: bytes)
        )
    }

    private static func read(
        _ top: Section,
        path: String,
        context: InventoryContext
    ) -> (cluster: Cluster, notify: NotifyPolicy, silences: Silences, scripts: [Inventory.Script])? {
        let log = top.log
        guard checkFormat(top) else { return nil }
        let paths = LocalPaths(inventory: path, context: context)
        let shape = ClusterShape(top, paths: paths)
        let defaults = top.section("ssh").map { SSHDraft($0, paths: paths, isHost: false) } ?? SSHDraft()
        let groups = HostGroups(top, paths: paths)
        let clusterPaths = readClusterPaths(top)
        var notify = NotifyReader(log: log, paths: paths).read(top)
        var (backup, copies) = BackupReader(log: log, paths: paths).read(top, notify: &notify)
        let preflight = readChecks(top, known: context.checks)
        let drills = top.section("drills").map(readDrills)
        let ingress = IngressReader(shape: shape, groups: groups).read(top)
        let silences = top.section("silence").map(readSilences) ?? Silences()
        let hooks = top.list("hooks")
        top.finish()

        checkHosts(groups.drafts, log: log)
        shape.check(groups)
        // The hosts of copies are reached like all others, with the same defaults; they are just none of the cluster's.
        let drafts = groups.drafts + copies.compactMap(\.host)
        let all = HostResolution(drafts: drafts, defaults: defaults, context: context, log: log).resolve()
        let hosts = Array(all.prefix(groups.drafts.count))
        backup.copies = copies.map { $0.resolved(among: all.dropFirst(hosts.count)) }
        guard let id = shape.id else {
            var reader = HookReader(cluster: nil)
            _ = reader.read(hooks, log: log)
            return nil
        }
        var cluster = Cluster(
            id: id,
            topology: shape.topology,
            vip: shape.vip?.value.description,
            apiPort: shape.apiPort,
            loadBalancerPort: shape.loadBalancerPort,
            networks: shape.networks,
            paths: clusterPaths,
            backup: backup,
            preflight: preflight,
            hosts: hosts
        )
        (cluster.drills, cluster.timeZone, cluster.ingress) = (drills, shape.timeZone, ingress)
        cluster.binaries = shape.binaries
        cluster.settleTimeoutMs = shape.settleTimeout?.milliseconds
        var reader = HookReader(cluster: log.hasErrors ? nil : cluster)
        cluster.hooks = reader.read(hooks, log: log)
        return (cluster, notify, silences, reader.scripts)
    }

    private static func readDrills(_ section: Section) -> DrillPolicy {
        func read(_ key: String) -> Int64? {
            section.duration(key, in: .seconds(1) ... .minutes(10))?.value.milliseconds
        }
        var policy = DrillPolicy()
        policy.budget = read("budget") ?? policy.budget
        policy.keptBudget = read("keptBudget") ?? policy.keptBudget
        policy.limit = read("limit") ?? max(policy.limit, policy.budget)
        if policy.limit < policy.budget {
            section.log.error("'drills.limit' is below 'drills.budget'", at: section.keyMark("limit"))
        }
        section.finish()
        return policy
    }

    private static func readSilences(_ section: Section) -> Silences {
        var reasons: [String: String] = [:]
        for name in Silences.names {
            guard let reason = section.string(name) else { continue }
            if ["", "true", "false", "yes", "no"].contains(reason.value.filter { !$0.isWhitespace }) {
                section.log.error("'\(section.name(name))' expects the reason, in words", at: reason.mark)
            }
            reasons[name] = reason.value
        }
        section.finish()
        return Silences(reasons)
    }

    private static func readChecks(_ top: Section, known: [String]?) -> [String: CheckPolicy]? {
        guard let section = top.section("preflight") else { return nil }
        var policies: [String: CheckPolicy] = [:]
        for check in known ?? section.allEntries().map(\.key) {
            guard let wanted = section.section(check) else { continue }
            var policy = CheckPolicy()
            policy.severity = wanted.choice("severity", CheckPolicy.Severity.self)?.value ?? .fail
            policy.fix = wanted.boolean("fix")?.value ?? true
            wanted.finish()
            policies[check] = policy
        }
        section.finish()
        return policies.isEmpty ? nil : policies
    }

    private static func readClusterPaths(_ top: Section) -> ClusterPaths {
        var paths = ClusterPaths()
        guard let section = top.section("paths") else { return paths }
        func take(_ key: String, _ path: WritableKeyPath<ClusterPaths, String>) {
            guard let found = section.string(key), isHostPath(found, section.name(key), log: section.log) else {
                return
            }
            paths[keyPath: path] = found.value
        }
        take("etcdData", \.etcdData)
        take("pki", \.pki)
        take("kubernetes", \.kubernetes)
        take("haproxy", \.haproxy)
        take("keepalived", \.keepalived)
        take("nginx", \.nginx)
        if let found = section.string("patches"), isHostPath(found, section.name("patches"), log: section.log) {
            paths.patches = found.value
        }
        section.finish()
        return paths
    }
}

/// The host lists of an inventory, in the order of the file.
struct HostGroups {
    private(set) var drafts: [HostDraft] = []
    /// How many hosts are written for a role, with those that have errors.
    private var written: [Role: Int] = [:]
    private var unreadable: Set<Role> = []
    private var places: [Role: Mark] = [:]
    /// Groups whose hosts may stand in another one, too, and then need no more than a name here.
    private static let besides: Set<Role> = [.loadBalancer, .etcd]

    init(_ top: Section, paths: LocalPaths) {
        let groups: [(key: String, role: Role)] = [
            ("masters", .master), ("workers", .worker), ("loadBalancers", .loadBalancer), ("etcd", .etcd),
        ]
        var entries: [HostDraft] = []
        var names: [(role: Role, name: Located<String>)] = []
        for (key, role) in groups.sorted(by: { top.keyMark($0.key) < top.keyMark($1.key) }) {
            let problems = top.log.count
            let nodes = top.list(key)
            if top.log.count > problems { unreadable.insert(role) }
            written[role] = nodes.count
            for (index, node) in nodes.enumerated() {
                if Self.besides.contains(role), case .scalar = node.content {
                    if let name = top.log.string(node, "\(key)[\(index)]") { names.append((role, name)) }
                    continue
                }
                guard let section = Section(node, path: "\(key)[\(index)]", log: top.log),
                    let draft = HostDraft(section, role: role, paths: paths)
                else { continue }
                entries.append(draft)
            }
        }
        for (role, mark) in entries.map({ ($0.role, $0.name.mark) }) + names.map({ ($0.role, $0.name.mark) }) {
            places[role] = min(places[role] ?? mark, mark)
        }
        var machines = Machines(entries, log: top.log)
        for (role, name) in names { machines.add(role, toHostNamed: name) }
        drafts = machines.hosts
    }

    func count(_ role: Role) -> Int { written[role] ?? 0 }

    /// Whether the file names no host of a role; false when what stands there is no list, which is reported as that.
    func lacks(_ role: Role) -> Bool { count(role) == 0 && !unreadable.contains(role) }

    /// Where the first host of a group stands.
    func place(_ role: Role) -> Mark? { places[role] }
}

/// A path on a host: absolute and plain, since it is also shown, compared and handed to commands.
func isHostPath(_ path: Located<String>, _ name: String, log: ProblemLog) -> Bool {
    let text = path.value
    guard text.hasPrefix("/") else {
        log.error("'\(name)' expects an absolute path on the hosts", at: path.mark)
        return false
    }
    let components = text.dropFirst().split(separator: "/", omittingEmptySubsequences: false)
    guard !components.contains(where: { $0.isEmpty || $0 == "." || $0 == ".." }) else {
        log.error("'\(name)' expects a plain path, without '.', '..', '//' or a slash at the end", at: path.mark)
        return false
    }
    guard text.utf8.count <= 1024, !text.contains(where: \.isNewline) else {
        log.error("'\(name)' is not a usable path", at: path.mark)
        return false
    }
    return true
}
