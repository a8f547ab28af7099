import TestSupport
import ClusterModel
import Foundation
import SSHTransport
import Synchronization
import Testing

@Suite("Client configuration")
struct SSHConfigurationTests {
    private static let client = SSHConfigurationClient(
        home: "/home/u",
        user: "u",
        userID: 1000,
        machine: "desk.example.com",
        environment: ["RUN": "/run/user/1000"]
    )

    private static func parse(_ text: String) throws -> SSHConfiguration {
        try SSHConfiguration(files: [.init(path: "config", bytes: Array(text.utf8))]) {
            (_, _) throws(OperatorMessage) in []
        }
    }

    @Test("the first value wins, and identity files add up")
    func firstValue() throws {
        let configuration = try Self.parse(
            """
            Host web*
              HostName %h.example.com
              User=alice
              Port = 2222
              IdentityFile ~/.ssh/a
              IdentityFile "/b c"
              IdentitiesOnly yes
              ProxyJump j1,bob@j2:2200
              HostKeyAlias web
              UserKnownHostsFile ~/.ssh/k1 /k2
            Host *
              User root
              IdentityFile ~/.ssh/a
              IdentityFile ~/.ssh/d
              ProxyJump none
            """
        )
        let entry = configuration.entry(for: "web1", client: Self.client)
        #expect(entry.hostName == "web1.example.com")
        #expect(entry.user == "alice")
        #expect(entry.port == 2222)
        #expect(entry.identityFiles == ["~/.ssh/a", "/b c", "~/.ssh/d"])
        #expect(entry.identitiesOnly == true)
        #expect(
            entry.proxyJump == [.init(user: nil, host: "j1", port: nil), .init(user: "bob", host: "j2", port: 2200)]
        )
        #expect(entry.hostKeyAlias == "web")
        #expect(entry.userKnownHostsFiles == ["~/.ssh/k1", "/k2"])
        #expect(configuration.diagnostics.isEmpty)
        let other = configuration.entry(for: "Db", client: Self.client)
        #expect(other.hostName == "db")
        #expect(other.user == "root")
        #expect(other.proxyJump == [])
        #expect(other.port == nil)
    }

    @Test(
        "a Match applies when all its conditions hold for what is known so far",
        arguments: [
            ("all", true), ("!all", false), ("host *.example.com,db", true), ("host WEB*", true), ("host web1", false),
            ("originalhost web1", true), ("!originalhost web1", false), ("originalhost *,!web1", false),
            ("user root", true), ("user alice", false), ("localuser u host web*", true), ("localuser x", false),
            ("exec \"test %n = web1\"", true), ("exec false", false), ("!exec false", true),
            ("host db !exec true", false), ("final", true), ("canonical all", true), ("!final host x", false),
            ("host=web*", true), ("host web* # comment", true), ("sessiontype exec", true),
            ("sessiontype shell,none", false),
        ]
    )
    func match(condition: String, applies: Bool) throws {
        var client = Self.client
        client.succeeds = { ["test web1 = web1", "true"].contains($0) }
        let configuration = try Self.parse(
            "Match final host nobody\nMatch all\nHostName web1.example.com\nUser root\nMatch \(condition)\nPort 3\n"
        )
        #expect(configuration.diagnostics.isEmpty)
        #expect((configuration.entry(for: "web1", client: client).port == 3) == applies)
    }

    @Test(
        "the first Tag of a host selects a Match",
        arguments: [("nas", 1), ("web", 2), ("db", 3)]
    )
    func tags(host: String, port: Int) throws {
        let configuration = try Self.parse(
            """
            Host nas
              Tag toys
            Host nas web
              Tag work
            Match tagged toy*,games
              Port 1
            Match tagged ""
              Port 3
            Match !tagged toys
              Port 2
            """
        )
        #expect(configuration.diagnostics.isEmpty)
        #expect(configuration.entry(for: host, client: Self.client).port == port)
    }

    @Test(
        "a valid condition that is not supported is no error, and is named only for a host that it could change",
        arguments: ["!localnetwork 192.168.7.0/24", "version OpenSSH_10.*", "command \"\""]
    )
    func unsupported(condition: String) throws {
        let text = "Host db\nUser a\nMatch \(condition) originalhost nas,db\nForwardAgent yes\nUser b\n"
        let configuration = try Self.parse(text)
        #expect(configuration.diagnostics.isEmpty)
        for host in ["web", "db"] { #expect(configuration.entry(for: host, client: Self.client).warnings.isEmpty) }
        let nas = configuration.entry(for: "nas", client: Self.client)
        #expect(nas.user == nil && nas.warnings.count == 1)
        #expect(nas.warnings.first?.rendered.contains(/config:5:.*is not supported/) == true)
    }

    @Test("a file that such a condition includes is named too")
    func unsupportedInclude() throws {
        let text = "Match !localnetwork 10.0.0.0/8\nInclude away\n"
        let configuration = try SSHConfiguration(files: [.init(path: "config", bytes: Array(text.utf8))]) {
            (_, _) throws(OperatorMessage) in [.init(path: "away", bytes: Array("Host 10.*\nProxyJump door\n".utf8))]
        }
        #expect(configuration.entry(for: "web", client: Self.client).warnings.isEmpty)
        let inner = configuration.entry(for: "10.0.0.1", client: Self.client)
        #expect(inner.proxyJump == nil && inner.warnings.first?.rendered.contains("away:2:") == true)
    }

    @Test("commands of a Match run only while everything before them holds")
    func matchCommands() throws {
        let asked = Mutex<[String]>([])
        var client = Self.client
        client.succeeds = { command in asked.withLock { $0.append(command) } == () }
        let text = "Match host x exec one\nMatch user root exec \"two %h %p %r %u %i %L %d %%\" exec three\nPort 3\n"
        #expect(try Self.parse(text).entry(for: "w", user: "root", port: nil, client: client).port == 3)
        #expect(asked.withLock(\.self) == ["two w 22 root u 1000 desk /home/u %", "three"])
    }

    @Test("ProxyCommand and ProxyJump: the first decides, but 'ProxyJump none' stops later hops only")
    func proxyCommand() throws {
        func way(_ text: String) throws -> String {
            let entry = try Self.parse(text).entry(for: "b", client: Self.client)
            return entry.proxyCommand ?? (entry.proxyJump ?? []).map(\.text).joined(separator: ",")
        }
        #expect(try way("ProxyJump j\nProxyCommand nc %h %p\n") == "j")
        #expect(try way("ProxyCommand nc %h %p\nProxyJump j\n") == "nc %h %p")
        #expect(try way("ProxyCommand none\nProxyJump k\nProxyCommand x\n") == "")
        #expect(try way("ProxyJump none\nProxyJump k\n") == "")
        #expect(try way("ProxyJump none\nProxyJump k\nProxyCommand x 'y z' # c\n") == "x 'y z' # c")
    }

    @Test("what ssh would go by and Rollbook does not is told in one line, where its value asks for something")
    func ignored() throws {
        let text = "Host a\nBindAddress 10.0.0.1\nAddressFamily any\nHost *\nAddressFamily inet\nRevokedHostKeys none\n"
        let configuration = try Self.parse(text)
        #expect(
            configuration.entry(for: "a", client: Self.client).warnings.map(\.rendered) == [
                "config:2:13: warning: BindAddress is not supported and not followed: set a route, or use a ProxyCommand"
            ]
        )
        let warnings = configuration.entry(for: "b", client: Self.client).warnings
        #expect(warnings.map(\.location.line) == [5])
    }

    @Test("wrong lines are errors with their place, all of them at once")
    func errors() throws {
        let configuration = try Self.parse(
            "Host a\n  Port 0\n  User \"x\nProxyJump a b\nProxyJump -oProxyCommand=x\nHostName %L\n"
        )
        #expect(
            configuration.diagnostics.map { "\($0.location.line):\($0.location.column): \($0.message)" } == [
                "2:8: '0' is not a port", "3:8: a quote is not closed",
                "5:11: '-oProxyCommand=x' is not a list of jump hosts",
                "6:10: a host name may hold the tokens %h and %% only",
            ]
        )
        #expect(configuration.diagnostics.map(\.severity) == [.error, .error, .error, .warning])
    }

    @Test("Includes are relative to ~/.ssh, sorted, and a block in one ends with it")
    func includes() throws {
        let folder = try TemporaryFolder()
        let ssh = "\(folder.path)/.ssh"
        try FileManager.default.createDirectory(atPath: "\(ssh)/config.d/sub", withIntermediateDirectories: true)
        try folder.write("Include config.d/* absent\nUser outer\nHost never\nInclude ~/.ssh/other\n", to: ".ssh/config")
        try folder.write("Host a\nPort 1\n", to: ".ssh/config.d/10")
        try folder.write("Port 2\nHost b\nHostKeyAlias inner\n", to: ".ssh/config.d/20")
        try folder.write("Port 9\n", to: ".ssh/config.d/.hidden")
        try folder.write("Host *\nHostKeyAlias nobody\n", to: ".ssh/other")
        let configuration = try SSHConfigurationLoader(home: folder.path, systemFolder: folder.path).load()
        #expect(configuration.diagnostics.isEmpty)
        #expect(configuration.entry(for: "a", client: Self.client).port == 1)
        #expect(configuration.entry(for: "c", client: Self.client).port == 2)
        #expect(configuration.entry(for: "b", client: Self.client).hostKeyAlias == "inner")
        #expect(configuration.entry(for: "c", client: Self.client).user == "outer")
        #expect(configuration.entry(for: "c", client: Self.client).hostKeyAlias == nil)
    }

    @Test("files that include themselves end in one error, sixteen deep")
    func includeLoop() throws {
        let folder = try TemporaryFolder()
        let path = try folder.write("Include \(folder.path)/* \(folder.path)/*\nUser x\n", to: "a")
        try folder.write("Include \(folder.path)/*\n", to: "b")
        let configuration = try SSHConfigurationLoader(home: folder.path).load(userFile: path, alsoSystem: false)
        #expect(configuration.diagnostics.map(\.message) == ["files include each other more than 16 deep"])
        #expect(configuration.entry(for: "h", client: Self.client).user == "x")
    }

    @Test("the system's file counts after the user's")
    func systemFile() throws {
        let folder = try TemporaryFolder()
        try folder.write("User mine\n", to: "user")
        try folder.write("User theirs\nPort 7\n", to: "ssh_config")
        let loader = SSHConfigurationLoader(home: folder.path, systemFolder: folder.path)
        let entry = try loader.load(userFile: "\(folder.path)/user").entry(for: "h", client: Self.client)
        #expect(entry.user == "mine")
        #expect(entry.port == 7)
    }

    @Test("a file that others may write is refused, included or not")
    func unsafeFile() throws {
        let folder = try TemporaryFolder()
        let path = try folder.write("Include \(folder.path)/open\n", to: "config")
        let open = try folder.write("User x\n", to: "open")
        try FileManager.default.setAttributes([.posixPermissions: 0o664], ofItemAtPath: open)
        let refusal = try #require(throws: OperatorMessage.self) {
            try SSHConfigurationLoader(home: folder.path).load(userFile: path, alsoSystem: false)
        }
        #expect(refusal.code == .security)
        #expect(refusal.place == open)
    }

    @Test("paths are expanded with the values that the inventory has decided")
    func tokens() throws {
        let entry = try Self.parse("HostName 10.0.0.5\nPort 2222\n").entry(
            for: "web1",
            user: "root",
            port: nil,
            client: Self.client
        )
        let tokens = SSHConfigurationTokens(entry, client: Self.client)
        #expect(try tokens.path("~/.ssh/%h_%p_%r@%n_%u%%%k") == "/home/u/.ssh/10.0.0.5_2222_root@web1_u%web1")
        #expect(try tokens.path("%d/%i/%l/%L") == "/home/u/1000/desk.example.com/desk")
        #expect(try tokens.path("${RUN}/agent.%n") == "/run/user/1000/agent.web1")
        // printf %s desk.example.com10.0.0.52222root | sha1sum
        #expect(try tokens.path("%C") == "07a8d4ebf1d280a32727ae146ca51525809b54fc")
        #expect(try tokens.path("a~b$") == "a~b$")
        for template in ["~root/x", "%x", "%", "${HOME}/x", "x%"] {
            #expect(throws: SSHConfigurationTokens.Problem.self) { try tokens.path(template) }
        }
        #expect(try tokens.proxy("ssh -W [%h]:%p ${X} %r") == "ssh -W [10.0.0.5]:2222 ${X} root")
        #expect(throws: SSHConfigurationTokens.Problem.self) { try tokens.proxy("%d") }
    }

    @Test("20,000 damaged configurations never trap")
    func damagedFiles() throws {
        var samples = SSHConfigurationSamples(seed: 3, folder: "/nonexistent")
        let base = (0..<40).map { _ in Array(samples.file(statements: 5, depth: 0).utf8) }
        var random = SplitMix64(seed: 4)
        var used = 0
        for round in 0..<20_000 {
            var bytes = base[round % base.count]
            for _ in 0..<Int.random(in: 1...4, using: &random) where !bytes.isEmpty {
                let index = Int.random(in: 0..<bytes.count, using: &random)
                switch Int.random(in: 0..<4, using: &random) {
                case 0: bytes[index] = UInt8.random(in: 0...255, using: &random)
                case 1: bytes.remove(at: index)
                case 2: bytes.insert(random.pick(Array(" \t\n\"'\\=#%,@[]:!*\r\0".utf8)), at: index)
                default: bytes.removeSubrange(index..<min(bytes.count, index + 20))
                }
            }
            let configuration = try SSHConfiguration(files: [.init(path: "f", bytes: bytes)]) {
                (_, _) throws(OperatorMessage) in []
            }
            let entry = configuration.entry(for: "web1", client: Self.client)
            used += entry.user == nil ? 0 : 1
            #expect(configuration.diagnostics.allSatisfy { $0.location.line >= 1 && $0.location.column >= 1 })
        }
        #expect(used > 500)
    }
}
