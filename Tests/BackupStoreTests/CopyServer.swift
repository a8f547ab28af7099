@testable import BackupStore
import TestSupport
import Foundation
import Testing

/// Something that rclone reaches: a folder, or a server on loopback that ends with the value.
final class CopyServer {
    enum Kind: String, CaseIterable, CustomTestStringConvertible {
        case folder, webdav
        /// rclone's own, which it has since 1.65; Debian 12 has 1.60.
        case s3
        /// The one of Python's moto.
        case moto

        var testDescription: String { rawValue }

        static func installed() async -> [Kind] {
            var kinds: [Kind] = []
            for kind in allCases where await kind.isInstalled() { kinds.append(kind) }
            return kinds
        }

        private func isInstalled() async -> Bool {
            switch self {
            case .folder, .webdav: true
            case .s3:
                await succeeds("/usr/bin/rclone", ["serve", "s3", "--auth-key", "rollbook,not-a-secret", "--help"])
            case .moto: await succeeds("/usr/bin/env", ["python3", "-c", "import moto.server"])
            }
        }
    }

    let configuration: String
    private let remote: String
    private var server: BackgroundProgram?

    init(_ kind: Kind, in folder: String) async throws {
        configuration = folder + "/rclone.conf"
        let data = folder + "/place"
        try FileManager.default.createDirectory(atPath: data, withIntermediateDirectories: true)
        let address = "127.\(100 + getpid() % 100).88.\(kind.rawValue.utf8.count)"
        let s3 =
            "type = s3\nprovider = Other\naccess_key_id = rollbook\nsecret_access_key = not-a-secret\nregion = us-east-1\n"
        switch kind {
        case .folder: remote = "place:\(data)"
        case .webdav, .s3, .moto: remote = "place:bucket/rollbook"
        }
        let settings =
            switch kind {
            case .folder: "type = local\n"
            case .webdav: "type = webdav\nvendor = other\nurl = http://\(address):8088\n"
            case .s3, .moto: s3 + "endpoint = http://\(address):8088\nforce_path_style = true\n"
            }
        _ = FileManager.default.createFile(
            atPath: configuration,
            contents: Data("[place]\n\(settings)".utf8),
            attributes: [.posixPermissions: 0o600]
        )
        let command: [String]
        switch kind {
        case .folder: return
        case .webdav: command = ["rclone", "serve", "webdav", data, "--addr", "\(address):8088"]
        case .s3:
            command = [
                "rclone", "serve", "s3", data, "--auth-key", "rollbook,not-a-secret", "--addr", "\(address):8088",
            ]
        case .moto: command = ["python3", "-m", "moto.server", "-H", address, "-p", "8088"]
        }
        server = try await BackgroundProgram(command)
        let end = ContinuousClock.now + .seconds(60)
        while true {
            let isLast = ContinuousClock.now >= end
            if await succeeds(
                "/usr/bin/rclone",
                ["--config", configuration, "--retries", "1", "mkdir", "place:bucket"]
            ) {
                return
            }
            guard !isLast else { throw Failure("\(command) does not answer") }
            try await Task.sleep(for: .milliseconds(50))
        }
    }

    func place(_ other: String? = nil, tools: ToolPath = .standard) throws(BackupError) -> RclonePlace {
        try RclonePlace(
            remote: other ?? remote,
            configuration: configuration,
            tools: tools,
            time: TestTime()
        )
    }
}

/// Whether a program ends with 0; it says nothing, and sees no settings of this machine.
private func succeeds(_ program: String, _ arguments: [String]) async -> Bool {
    let environment = ["PATH": "/usr/local/bin:/usr/bin:/bin"]
    return (try? await FinishedProgram.run([program] + arguments, environment: environment))?.exitCode == 0
}
