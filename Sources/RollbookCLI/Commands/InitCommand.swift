import ArgumentParser
import ClusterModel
import ClusterSteps
import FoundationEssentials
import Manifests
import RemoteShell
import RunEngine

/// `init USER@MASTER`: writes the inventory of a running cluster; changes nothing on the hosts.
struct InitCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "init",
        abstract: "Write the inventory of a running cluster, from one master; changes no host.",
        discussion: """
            Finds masters, workers, etcd, the VIP and the load balancers, and logs in to each with the same user. Uses \
            ~/.ssh/config and known_hosts, and never trusts a new host key. Exits with 13 if a host could not be checked.
            """
    )

    @Argument(help: ArgumentHelp("One master; the user needs sudo.", valueName: "[user@]address[:port]"))
    var master: String
    @Option(help: ArgumentHelp("The private key (else as ssh chooses it).", valueName: "file")) var identityFile:
        String?
    @Option(help: ArgumentHelp("Known host keys (else those of ssh).", valueName: "file")) var knownHosts: String?
    @Option(help: ArgumentHelp("A jump host for all hosts; may be repeated.", valueName: "user@address[:port]"))
    var jump: [String] = []
    @Option(help: ArgumentHelp("A file with the password for sudo.", valueName: "file")) var becomePasswordFile: String?
    @Option(help: ArgumentHelp("A load balancer that is not found otherwise; may be repeated.", valueName: "address"))
    var loadBalancer: [String] = []
    @Option(help: ArgumentHelp("The cluster's id (else a unique one).", valueName: "name")) var id: String?
    @Option(
        name: .shortAndLong,
        help: ArgumentHelp(
            "The new file (else in /etc/rollbook/inventory for root, in Inventory for others).",
            valueName: "file"
        )
    )
    var output: String?

    func run() async throws {
        let surroundings = try Surroundings.current()
        let (address, login) = try place(surroundings)
        let finder = InventoryFinder(surroundings)
        try requireFreeOutput(finder)
        let hosts = try DraftConnections(surroundings)
        // A wrong flag is refused before any host is contacted.
        var flags = InventoryDraft(master: address, login: login)
        flags.id = id ?? flags.id
        flags.machines += loadBalancer.filter { $0 != address }.uniqued.enumerated().map { index, address in
            InventoryDraft.Machine(
                name: "load-balancer-\(index)",
                address: address,
                roles: [.loadBalancer],
                login: login
            )
        }
        _ = try hosts.inventory(of: flags)

        var found = try await discover(address, login, hosts)
        if let id { found.draft.id = id }
        let inventory = try hosts.inventory(of: found.draft)
        let file = output ?? "\(finder.ownFolder)/\(found.draft.id).yaml"
        let comment = "Made by `rollbook init` from \(address). After an edit: rollbook inventory check"
        try write(InventoryText(found.draft, comment: comment).text, to: surroundings.absolute(file))

        let needsFlag = (try? finder.find(nil)).map(surroundings.absolute) != surroundings.absolute(file)
        Terminal.answer(DiscoveryView(found: found, file: file, needsFlag: needsFlag).text)
        LocalProgramCheck(for: inventory.cluster, in: surroundings.etcdTools).warn()
        if !found.problems.isEmpty { throw CommandEnding(code: .partial) }
    }

    /// The master's address, and the login; files get absolute paths, because the inventory is in another folder.
    func place(_ surroundings: Surroundings) throws -> (address: String, login: InventoryDraft.Login) {
        let withPort = /(?:(?<user>.+)@)?(?:\[(?<v6>[^\]]+)\]|(?<other>[^:@\s\/]+))(?::(?<port>[0-9]+))?/
        let bareIPv6 = /(?:(?<user>.+)@)?(?<v6>[0-9A-Fa-f]*:[0-9A-Fa-f]*:[0-9A-Fa-f:]*)/
        var login = InventoryDraft.Login(jump: jump.isEmpty ? nil : jump)
        let address: Substring?
        if let match = master.wholeMatch(of: withPort) {
            (address, login.user, login.port) = (
                match.v6 ?? match.other, match.user.map(String.init), match.port.map(String.init)
            )
        } else {
            let match = master.wholeMatch(of: bareIPv6)
            (address, login.user) = (match?.v6, match?.user.map(String.init))
        }
        guard let address else {
            throw OperatorMessage(.usage, at: master, "is not [USER@]ADDRESS[:PORT]", next: "write it as ops@10.1.1.11")
        }
        login.key = identityFile.map(surroundings.absolute)
        login.knownHosts = knownHosts.map(surroundings.absolute)
        login.becomePasswordFile = becomePasswordFile.map(surroundings.absolute)
        return (String(address), login)
    }

    /// A second file in a default folder would stop every timer that relies on there being only one.
    private func requireFreeOutput(_ finder: InventoryFinder) throws {
        if let output {
            guard FileManager.default.fileExists(atPath: output) else { return }
            throw OperatorMessage(
                .usage,
                at: output,
                "already exists",
                next: "name another file, or move this one away"
            )
        }
        guard let existing = try? finder.all(finder.ownFolder).first else { return }
        throw OperatorMessage(
            .usage,
            at: existing,
            "the default folder has this inventory already",
            next: "add --output FILE; with two files in one folder, every command and timer needs --inventory"
        )
    }

    private func discover(
        _ address: String,
        _ login: InventoryDraft.Login,
        _ hosts: DraftConnections
    ) async throws -> DiscoveredCluster {
        let message: OperatorMessage
        do {
            let failure = try await hosts.loginFailure(InventoryDraft(master: address, login: login))
            if let failure { throw advised(failure, address, login) }
            let found = try await DiscoveredCluster(from: address, login: login, balancers: loadBalancer, hosts)
            await hosts.close()
            return found
        } catch let failure as FactFailure {
            message = failure.message
        } catch let refusal as OperatorMessage {
            message = refusal
        }
        await hosts.close()
        throw OperatorMessage(message.code, at: master, message.event, state: "Nothing was written", next: message.next)
    }

    /// The usual advice for these failures needs an inventory.
    private func advised(_ failure: TransportError, _ address: String, _ login: InventoryDraft.Login) -> OperatorMessage
    {
        let ssh = sshCommand(address, login)
        let next: String
        switch failure.kind {
        case .hostKeyUnknown:
            next = "connect once with \(ssh), and compare the fingerprint with one from the host's console"
        case .authenticationFailed:
            next =
                "try \(ssh). If that logs in with a key, name the key with --identity-file, or load it with ssh-add; "
                + "if not, add your public key to authorized_keys there"
        case .handshakeTimeout: next = "check the address and the port with \(ssh)"
        default: return failure.message
        }
        return OperatorMessage(failure.exitCode, failure.event, next: next)
    }

    private func sshCommand(_ address: String, _ login: InventoryDraft.Login) -> String {
        let options = [
            login.port.map { ["-p", $0] }, login.key.map { ["-i", $0] },
            login.knownHosts.map { ["-o", "UserKnownHostsFile=\($0)"] },
            login.jump.map { ["-J", $0.joined(separator: ",")] },
        ]
        let words = ["ssh"] + options.compactMap(\.self).joined() + [(login.user.map { $0 + "@" } ?? "") + address]
        return words.map(\.asShellWord).joined(separator: " ")
    }

    private func write(_ text: String, to path: String) throws {
        if output == nil {
            let folder = URL(filePath: path).deletingLastPathComponent().path
            do { try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true) } catch {
                throw OperatorMessage(.storage, at: folder, "the folder cannot be made", next: "add --output FILE")
            }
        }
        try PrivateFile.create(at: path, Array(text.utf8))
    }
}
