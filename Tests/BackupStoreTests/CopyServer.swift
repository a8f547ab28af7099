@testable import BackupStore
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

        var isInstalled: Bool {
            switch self {
            case .folder, .webdav: true
            case .s3: succeeds("/usr/bin/rclone", ["serve", "s3", "--auth-key", "rollbook,not-a-secret", "--help"])
            case .moto: succeeds("/usr/bin/env", ["python3", "-c", "import moto.server"])
            }
        }
    }

    let configuration: String
    private let remote: String
    private let process = Process()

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
        process.executableURL = URL(filePath: "/usr/bin/env")
        process.arguments = command
        process.standardInput = FileHandle.nullDevice
        process.standardOutput = FileHandle.nullDevice
        process.standardError = FileHandle.nullDevice
        try process.run()
        let end = ContinuousClock.now + .seconds(60)
        while !succeeds("/usr/bin/rclone", ["--config", configuration, "--retries", "1", "mkdir", "place:bucket"]) {
            guard ContinuousClock.now < end else { throw Failure("\(command) does not answer") }
            try await Task.sleep(for: .milliseconds(50))
        }
    }

    deinit { if process.isRunning { process.terminate() } }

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
private func succeeds(_ program: String, _ arguments: [String]) -> Bool {
    let process = Process()
    process.executableURL = URL(filePath: program)
    process.arguments = arguments
    process.environment = ["PATH": "/usr/local/bin:/usr/bin:/bin"]
    process.standardInput = FileHandle.nullDevice
    process.standardOutput = FileHandle.nullDevice
    process.standardError = FileHandle.nullDevice
    guard (try? process.run()) != nil else { return false }
    process.waitUntilExit()
    return process.terminationStatus == 0
}
