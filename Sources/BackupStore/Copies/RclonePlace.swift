package import ClusterModel
import SystemPackage

/// Any storage that rclone can reach, such as S3 and compatible services, WebDAV, SFTP or another disk.
///
/// Credentials are in rclone's own configuration file or in the environment; its arguments name only the remote and paths.
package struct RclonePlace: CopyPlace {
    private let remote: String
    private let configuration: String
    private let program: String
    private let variables: [String: String]
    private let time: any TimeSource

    /// Takes `remote` in rclone's form, `offsite:bucket/folder`; the configuration file must be private to this user.
    package init(
        remote: String,
        configuration: String,
        tools: ToolPath,
        environment: [String: String] = [:],
        time: any TimeSource
    ) throws(BackupError) {
        let program = try tools.require(.rclone)
        do throws(BackupError) { try Directory.requirePrivateKey(at: configuration) } catch .noIdentity {
            throw .toolMissing(
                "rclone's configuration \(configuration) does not exist",
                next: "rclone config --config \(configuration)"
            )
        }
        self.remote = remote.hasSuffix("/") || remote.hasSuffix(":") ? remote : remote + "/"
        self.configuration = configuration
        self.program = program
        variables = environment.filter { Self.isPassedOn($0.key) }
        self.time = time
    }

    /// Whether an environment variable configures the connection or the login.
    ///
    /// Every rclone flag is also a variable. A variable such as `RCLONE_EXCLUDE` or `RCLONE_DRY_RUN` would falsify listings and transfers.
    package static func isPassedOn(_ name: String) -> Bool {
        let names: Set = [
            "HTTP_PROXY", "HTTPS_PROXY", "NO_PROXY", "ALL_PROXY", "http_proxy", "https_proxy", "no_proxy", "all_proxy",
            "SSL_CERT_FILE", "SSL_CERT_DIR", "SSH_AUTH_SOCK", "HOME", "USER", "PATH",
            "RCLONE_PASSWORD_COMMAND", "RCLONE_CA_CERT", "RCLONE_CLIENT_CERT", "RCLONE_HTTP_PROXY",
        ]
        let families = ["RCLONE_CONFIG_", "AWS_", "AZURE_", "GOOGLE_", "OS_"]
        let credentials = ["_KEY", "_KEY_ID", "_TOKEN", "_ACCOUNT", "_USER", "_PASS", "_SAS_URL", "_ENV_AUTH"]
        return names.contains(name) || families.contains(where: name.hasPrefix)
            || name.hasPrefix("RCLONE_") && credentials.contains(where: name.hasSuffix)
    }

    package func folders(in folder: String) async throws(BackupError) -> [String] {
        try await list(["lsf", "--dirs-only", remote + folder]).split(separator: "\n").map { String($0.dropLast()) }
    }

    package func files(in folder: String) async throws(BackupError) -> [String] {
        try await list(["lsf", "--recursive", "--files-only", remote + folder]).split(separator: "\n").map(String.init)
    }

    package func contents(of name: String, in folder: String) async throws(BackupError) -> [UInt8] {
        Array(try await list(["cat", "--include", "/*/\(name)", remote + folder]).utf8)
    }

    /// Few storage services report SHA-256, so rclone downloads the files from the others to hash them.
    package func digests(in folder: String) async throws(BackupError) -> [String: String] {
        let question = ["hashsum", "sha256", remote + folder]
        var answer = try await run(question)
        if answer.exitCode != 0 { answer = try await run(question + ["--download"]) }
        return digestsByPath(try succeed(answer))
    }

    package func send(_ file: CopiedFile, to path: String) async throws(BackupError) {
        // If rclone compared only size and time, it would skip a file that arrived damaged.
        _ = try succeed(try await run(["copyto", "--ignore-times", file.path, remote + path]))
    }

    package func receive(_ path: String, into file: CopiedFile) async throws(BackupError) {
        let nothing: FileDescriptor
        do { nothing = try FileDescriptor.open(FilePath("/dev/null"), .readOnly) } catch {
            throw .storage(path: "/dev/null", doing: "open", errno: (error as? Errno)?.rawValue ?? 0)
        }
        defer { try? nothing.close() }
        _ = try succeed(try await child(["cat", remote + path]).run(from: nothing, to: file.descriptor, time: time))
    }

    /// Uses `deletefile` and never `purge`, which destroys all versions in a versioned bucket.
    package func remove(_ paths: [String], in folder: String) async throws(BackupError) {
        for path in paths {
            _ = try succeed(try await run(["deletefile", "\(remote)\(folder)/\(path)"]))
        }
        // Buckets have no folders, and elsewhere an empty one does no harm.
        _ = try await run(["rmdirs", remote + folder])
    }

    private func child(_ arguments: [String]) -> ChildProcess {
        let settings = [
            "--config=\(configuration)", "--contimeout=15s", "--timeout=60s", "--retries=3", "--low-level-retries=3",
        ]
        return ChildProcess(
            program: program,
            arguments: settings + arguments,
            deadline: .seconds(4 * 3600),
            outputLimit: 64 << 20,
            variables: variables
        )
    }

    private func run(_ arguments: [String]) async throws(BackupError) -> ChildProcess.Result {
        try await child(arguments).run(time: time)
    }

    /// Returns rclone's output for a folder, or an empty text if the folder does not exist (exit code 3).
    ///
    /// rclone also exits with 3 if one subfolder is missing, after it has printed the others.
    private func list(_ arguments: [String]) async throws(BackupError) -> String {
        let result = try await run(arguments)
        if result.exitCode == 3, result.output.isEmpty { return "" }
        return try succeed(result)
    }

    private func succeed(_ result: ChildProcess.Result) throws(BackupError) -> String {
        // An S3 error continues over indented lines, and the last line has only request ids.
        let reason = result.errors.split(separator: "\n").last { $0.first?.isWhitespace == false }
        guard result.exitCode == 0 else {
            throw .toolFailed("rclone", why: reason.map(String.init) ?? result.complaint)
        }
        return result.output
    }
}
