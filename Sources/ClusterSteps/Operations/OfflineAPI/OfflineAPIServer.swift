package import BackupStore
import ClusterModel
import FoundationEssentials

/// The backup's own version of kube-apiserver on its data, in an isolated room.
///
/// Its one user may only read.
package struct OfflineAPIServer {
    package static let port = 6443
    private static let startLimit = Duration.minutes(5)

    let backup: LiveBackup
    let settings: ArchivedAPIServer
    /// The user's bearer token.
    package let token: String

    struct Response {
        /// 0 if there was no response.
        let status: Int
        let body: [UInt8]

        /// A missing response is a failure of the tool, and says nothing about the backup.
        func decoded<Value: Decodable>(as type: Value.Type) throws -> Value {
            guard status != 0 else {
                throw BackupError.toolFailed("kube-apiserver", why: "it did not answer; memory may have run out")
            }
            if status == 200, let value = try? JSONDecoder().decode(type, from: Data(body)) { return value }
            throw OperatorMessage(.stepFailed, complaint)
        }

        var complaint: String {
            struct Status: Decodable { let message: String }
            let said = (try? JSONDecoder().decode(Status.self, from: Data(body)))?.message
            return said.map { String($0.prefix(400)) }
                ?? "HTTP \(status)"
        }
    }

    /// Opens a backup with the keys of its first master, for as long as `work` takes.
    package static func open<Value: Sendable>(
        _ id: BackupID,
        in store: BackupStore,
        _ access: SnapshotAccess,
        withSecrets: Bool,
        door: WorkroomDoor? = nil,
        _ work: @escaping @Sendable (OfflineAPIServer) async throws -> Value
    ) async throws -> Value {
        try access.tools.require(.curl)
        let settings = try await ArchivedAPIServer.all(in: id, of: store, access)[0]
        return try await LiveBackup.open(id, in: store, access, door: door) { backup in
            try await work(try await OfflineAPIServer(on: backup, settings, withSecrets: withSecrets))
        }
    }

    /// Throws an `OperatorMessage` if the server does not start with this data and these keys, and a `BackupError` for a local problem.
    init(on backup: LiveBackup, _ settings: ArchivedAPIServer, withSecrets: Bool) async throws {
        self.backup = backup
        self.settings = settings
        token = Self.randomBytes().hexadecimal
        let room = backup.room
        let programs = try await backup.install(.apiServer, settings.version)
        let groups = withSecrets ? nil : try await ReaderPolicy.groups(in: backup.etcd, below: settings.root)
        try await room.put(ReaderPolicy.text(limitedTo: groups), as: "policy.jsonl")
        try await room.put("\(token),\(ReaderPolicy.user),1\n", as: "tokens.csv")
        // In a file, since every user of this machine can read command lines.
        try await room.put("Authorization: Bearer \(token)\n", as: "header")
        try await room.put(Self.signingKey(), as: "accounts.key")
        let disabled = Self.disabledPlugins(of: settings.version).joined(separator: ",")
        var flags = Self.isolationFlags + ["--disable-admission-plugins=\(disabled)"] + settings.flags
        if let encryption = settings.encryption {
            try await room.put(encryption.text, as: "encryption.yaml")
            flags.append("--encryption-provider-config=encryption.yaml")
        }
        try await room.start("kube-apiserver", programs.command("kube-apiserver") + flags)
        try await waitUntilAlive()
    }

    /// The API server writes its default roles at startup, and exits if a webhook that fails closed is asked about them.
    static func disabledPlugins(of version: ProgramVersion) -> [String] {
        // An API server refuses the name of a plugin that it lacks.
        ["MutatingAdmissionWebhook", "ValidatingAdmissionWebhook", "ValidatingAdmissionPolicy"]
            + (version.minor >= 32 ? ["MutatingAdmissionPolicy"] : [])
    }

    private static let isolationFlags = [
        "--etcd-servers=\(ScratchEtcd.endpoint)", "--etcd-compaction-interval=0",
        "--bind-address=127.0.0.1", "--secure-port=\(port)", "--cert-dir=tls",
        // The advertised address must not be a loopback address, and is published nowhere.
        "--advertise-address=192.0.2.1", "--endpoint-reconciler-type=none",
        "--service-account-issuer=https://backup.invalid", "--service-account-key-file=accounts.key",
        "--service-account-signing-key-file=accounts.key",
        // Not RBAC: the backup's own bindings would count, and it cannot say "all but Secrets" either.
        "--anonymous-auth=false", "--token-auth-file=tokens.csv",
        "--authorization-mode=ABAC", "--authorization-policy-file=policy.jsonl",
        // Every answer comes from etcd, and no cache holds a second copy of it.
        "--watch-cache=false", "--enable-priority-and-fairness=false", "--profiling=false", "--request-timeout=10m",
    ]

    /// Uses `/livez`, because `/readyz` never passes while a key is missing, and only the lists show which objects need that key.
    private func waitUntilAlive() async throws {
        let room = backup.room
        let end = room.time.uptime + Self.startLimit
        while try await get("/livez", within: 10).status != 200 {
            let log = try await room.log(of: "kube-apiserver")
            let name = "kube-apiserver \(settings.version)"
            if log.wasKilled { throw BackupError.toolFailed(name, why: "it was killed; memory may have run out") }
            if log.hasEnded {
                throw OperatorMessage(.integrity, "\(name) exited at startup: \(Self.reason(in: log.lines))")
            }
            guard room.time.uptime < end else {
                throw BackupError.deadline("the start of \(name)", limit: Self.startLimit)
            }
            try await room.time.sleep(for: .milliseconds(200))
        }
    }

    /// Returns after `span`, and throws as soon as the server exits unexpectedly.
    package func keepRunning(for span: Duration) async throws {
        let room = backup.room
        let end = room.time.uptime + span
        while room.time.uptime < end {
            try await room.time.sleep(for: min(.seconds(5), end - room.time.uptime))
            let log = try await room.log(of: "kube-apiserver")
            if log.hasEnded {
                throw BackupError.toolFailed("kube-apiserver", why: "it has ended: \(Self.reason(in: log.lines))")
            }
        }
    }

    /// The last fatal line of a log, else its last error, else its last line.
    static func reason(in log: [String]) -> String {
        let fatal = log.last { $0.prefixMatch(of: #/F[0-9]{4} |panic: |Error: /#) != nil }
        let line = fatal ?? log.last { $0.prefixMatch(of: #/E[0-9]{4} /#) != nil } ?? log.last ?? "it gave no reason"
        return String(line.replacing(#/^[EF][0-9]{4} [^\]]*\] /#, with: "").prefix(400))
    }

    func get(
        _ path: String,
        accepting type: String = "application/json",
        within seconds: Int = 600
    ) async throws -> Response {
        let answer = try await backup.room.run([
            "curl", "-q", "--silent", "--insecure", "--globoff", "--max-time", String(seconds), "--header", "@header",
            "--header", "Accept: \(type)", "--write-out", "%{stderr}%{http_code}",
            "https://127.0.0.1:\(Self.port)\(path)",
        ])
        guard let status = Int(answer.errors) else { throw BackupError.toolFailed("curl", why: answer.complaint) }
        return Response(status: answer.exitCode == 0 ? status : 0, body: answer.output)
    }

    /// The certificates that it made for itself, as PEM.
    package var certificates: String { get async throws { try await backup.room.require("cat tls/apiserver.crt") } }

    private static func randomBytes() -> [UInt8] { (0..<32).map { _ in .random(in: .min ... .max) } }

    /// The API server requires a key for service account tokens.
    ///
    /// With the backup's own key, the cluster's tokens would be valid here.
    ///
    /// A P-256 key is 32 random bytes; around them is the DER of RFC 5915's ECPrivateKey.
    private static func signingKey() -> String {
        let head: [UInt8] = [0x30, 0x31, 0x02, 0x01, 0x01, 0x04, 0x20]
        let curve: [UInt8] = [0xA0, 0x0A, 0x06, 0x08, 0x2A, 0x86, 0x48, 0xCE, 0x3D, 0x03, 0x01, 0x07]
        // Without its first bit, the number is below the curve's order.
        let number = randomBytes().enumerated().map { $0 == 0 ? $1 >> 1 : $1 }
        let label = "EC PRIVATE KEY"
        return
            "-----BEGIN \(label)-----\n\(Data(head + number + curve).base64EncodedString())\n-----END \(label)-----\n"
    }
}
