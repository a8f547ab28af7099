import Foundation
import TestSupport
import Testing

@testable import BackupStore

@Suite("What rclone gets of the environment")
struct RcloneEnvironmentTests {
    @Test("it gets a remote that only variables define, and no filter that would hide a copy")
    func variables() async throws {
        let folder = FileManager.default.temporaryDirectory.path + "/rollbook-rclone-\(UUID().uuidString)"
        defer { try? FileManager.default.removeItem(atPath: folder) }
        let server = try await CopyServer(.folder, in: folder)
        try "x".write(toFile: folder + "/place/copy.json", atomically: false, encoding: .utf8)
        let place = try RclonePlace(
            remote: "other:\(folder)",
            configuration: server.configuration,
            tools: .standard,
            environment: ["RCLONE_CONFIG_OTHER_TYPE": "local", "RCLONE_EXCLUDE": "*.json"],
            time: TestTime()
        )
        #expect(try await place.files(in: "place") == ["copy.json"])
    }

    @Test("proxies, certificates and credentials are passed on, and nothing that changes what it does")
    func names() {
        let wanted = [
            "HTTPS_PROXY", "no_proxy", "AWS_PROFILE", "RCLONE_CONFIG_PASS", "SSL_CERT_FILE", "SSH_AUTH_SOCK",
            "RCLONE_S3_SECRET_ACCESS_KEY",
        ]
        let others = ["RCLONE_DRY_RUN", "RCLONE_MAX_AGE", "RCLONE_S3_VERSIONS", "RCLONE_B2_HARD_DELETE", "LD_PRELOAD"]
        #expect((wanted + others).filter(RclonePlace.isPassedOn) == wanted)
    }
}
