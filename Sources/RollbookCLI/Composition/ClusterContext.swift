import ClusterSteps
import ClusterModel
import FoundationEssentials
import Logging
import Manifests
import RunEngine
import SSHTransport

/// Everything a command needs to work on one cluster: inventory, host keys, connections.
struct ClusterContext: Sendable {
    let inventory: Inventory
    let hostKeys: KnownHostsStore
    let connections: SSHConnections
    let surroundings: Surroundings
    let parallel: Int

    var cluster: Cluster { inventory.cluster }

    /// Reads the inventory and everything it refers to; contacts nothing.
    static func load(
        _ options: ClusterOptionsWith<some AnswerFormat>,
        _ surroundings: Surroundings
    ) throws -> ClusterContext {
        let path = try InventoryFinder(surroundings).find(options.inventory)
        let inventory = try loadInventory(path, surroundings)
        return try ClusterContext(
            inventory: inventory,
            surroundings: surroundings,
            parallel: options.parallel,
            state: options.state.stateDir
        )
    }

    /// `state` is the option as it was typed.
    init(inventory: Inventory, surroundings: Surroundings, parallel: Int, state: String?) throws {
        self.inventory = inventory
        self.surroundings = surroundings
        self.parallel = parallel
        let copies = inventory.cluster.backup.copies.compactMap(\.ssh).flatMap(\.knownHosts)
        var files = Self.knownHostsFiles(of: inventory.cluster, surroundings)
        for path in copies where !files.contains(path) { files.append(path) }
        hostKeys = try KnownHostsStore(paths: files)
        for warning in hostKeys.diagnostics { Terminal.error(warning.rendered) }
        connections = try Self.connections(hostKeys, surroundings, parallel: parallel, state: state)
    }

    static func connections(
        _ keys: KnownHostsStore,
        _ surroundings: Surroundings,
        parallel: Int,
        state: String?
    ) throws -> SSHConnections {
        var logger = Logger(label: "rollbook.ssh") { _ in SwiftLogNoOpLogHandler() }
        logger.logLevel = .critical
        let options = SSHOptions(
            maximumHandshakes: max(parallel, 1),
            agentSocketPath: surroundings.environment["SSH_AUTH_SOCK"].flatMap { $0.isEmpty ? nil : $0 },
            environment: surroundings.environment
        )
        return SSHConnections(
            SSHTransport(options: options, hostKeys: keys, logger: logger),
            timeoutFactor: try surroundings.timeoutFactor(),
            scripts: SentScripts(state: surroundings.stateDirectory(state))
        )
    }

    static func loadInventory(_ path: String, _ surroundings: Surroundings) throws -> Inventory {
        let (context, diagnostics) = try inventoryContext(surroundings)
        for diagnostic in diagnostics { Terminal.error(diagnostic.rendered) }
        let inventory: Inventory
        let bytes = try ManifestFile.read(path)
        do { inventory = try InventoryLoader.load(bytes, path: path, context: context) } catch {
            if InventoryKind(bytes) == .ansible { throw InventoryKind.ansibleRefusal(path) }
            for diagnostic in error.diagnostics { Terminal.error(diagnostic.rendered) }
            throw CommandEnding(error.diagnostics)
        }
        for warning in inventory.warnings { Terminal.error(warning.rendered) }
        for notice in (context.sshDefaults as? ClientConfiguration)?.notices ?? [] { Terminal.error(notice) }
        return inventory
    }

    /// The defaults that inventories take from this machine, and the warnings about `~/.ssh/config`.
    static func inventoryContext(
        _ surroundings: Surroundings
    ) throws -> (context: InventoryContext, diagnostics: [Diagnostic]) {
        let configuration = try SSHConfigurationLoader(home: surroundings.home).load()
        let context = InventoryContext(
            checks: StepCatalogue.checkNames,
            homeDirectory: surroundings.home,
            user: surroundings.user,
            workingDirectory: surroundings.workingDirectory,
            defaultIdentityFiles: defaultKeys(surroundings.home),
            sshDefaults: ClientConfiguration(configuration, surroundings)
        )
        return (context, configuration.diagnostics)
    }

    /// The known_hosts files of the inventory's hosts, each once, in order; OpenSSH's defaults if none is named.
    static func knownHostsFiles(of cluster: Cluster, _ surroundings: Surroundings) -> [String] {
        var files: [String] = []
        for path in cluster.hosts.flatMap(\.ssh.knownHosts) where !files.contains(path) { files.append(path) }
        guard files.isEmpty else { return files }
        return [surroundings.home + "/.ssh/known_hosts", "/etc/ssh/ssh_known_hosts"]
    }

    private static func defaultKeys(_ home: String) -> [String] {
        ["id_ed25519", "id_ecdsa", "id_rsa"].map { home + "/.ssh/" + $0 }.filter {
            FileManager.default.fileExists(atPath: $0)
        }
    }
}
