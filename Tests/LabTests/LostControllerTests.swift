import Foundation
import Testing

extension LabSuite {
    /// Copies of backups in other places, and what they are for.
    @Suite("losing the controller")
    struct LostControllerTests {
        private static let folder = "/var/tmp/copies-of-backups"

        /// A controller whose backups go to a load balancer's disk over SSH, and to a folder through rclone.
        private func controller(_ key: AgeKey, _ disk: TemporaryFolder) throws -> Controller {
            let configuration = disk.path + "/rclone.conf"
            _ = FileManager.default.createFile(
                atPath: configuration,
                contents: Data("[disk]\ntype = local\n".utf8),
                attributes: [.posixPermissions: 0o600]
            )
            return try Controller(backup: [
                "encryption: required", "recipients: [\(key.recipient)]", "copies:",
                "  - { name: near, to: \"ssh://10.77.0.31\(Self.folder)\" }",
                "  - { name: far, to: \"rclone:disk:\(disk.path)/far\", rcloneConfig: \(configuration) }",
            ])
        }

        @Test("a backup from another place restores the cluster with nothing but the age key")
        func lost() async throws {
            let key = try await AgeKey()
            let disk = try TemporaryFolder()
            let backup: String
            do {
                let lost = try controller(key, disk)
                backup = try await lost.backup().id
                let list = try await lost.rollbook("backups", "list")
                #expect(list.output.contains("also in near, far"), "\(list)")

                // A place that cannot be reached makes the run partial, and gets the next time what it lacks.
                let configuration = disk.path + "/rclone.conf"
                try FileManager.default.moveItem(atPath: configuration, toPath: configuration + ".away")
                let partial = try await lost.rollbook("run", "nightly-backup", "--yes", "--quiet")
                #expect(partial.code == 13 && partial.errors.contains("far: "), "\(partial)")
                try FileManager.default.moveItem(atPath: configuration + ".away", toPath: configuration)
                try await lost.backup()
                let places = try await lost.rollbook("backups", "list")
                #expect(places.output.components(separatedBy: "also in near, far").count == 4, "\(places)")
            }
            let bare = try TemporaryFolder()
            func rollbook(_ arguments: [String]) async throws -> Answer {
                try await Process(
                    program: Lab.here.program,
                    arguments: arguments,
                    environment: ["PATH": "/usr/bin:/bin", "HOME": bare.path, "LC_ALL": "C.UTF-8"]
                        .merging(["ROLLBOOK_STATE_DIR": bare.path + "/state"]) { $1 },
                    directory: bare.path
                ).run()
            }
            let place = ["--from", "rclone:disk:\(disk.path)/far", "--rclone-config", disk.path + "/rclone.conf"]
            let fetched = try await rollbook(["backups", "fetch", backup, "--identity", key.file] + place)
            #expect(fetched.code == 0, "\(fetched)")
            let inventory = bare.path + "/lab-controller/inventory.yaml"
            let verified = try await rollbook(
                ["backups", "verify", "--level", "4", "--identity", key.file, "-i", inventory]
            )
            #expect(verified.code == 0 && verified.output.contains("kubeadm-config"), "\(verified)")
            let values = ["backup=\(backup)", "confirm=lab", "identity=\(key.file)"].flatMap { ["--set", $0] }
            let restored = try await rollbook(
                ["run", "etcd-restore", "--yes", "-i", inventory]
                    + values
            )
            #expect(restored.code == 0, "\(restored)")
            try await Lab.here.shell("lb1", "rm -rf -- \(Self.folder)")
        }
    }
}
