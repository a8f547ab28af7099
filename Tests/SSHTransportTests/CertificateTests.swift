import ClusterModel
import Foundation
import TestSupport
import Testing

@testable import SSHTransport

@Suite("Certificates of users", .sshd())
struct CertificateTests {
    /// Signs a new key by the authority that the server trusts; the key alone logs nobody in.
    private func certified(_ type: String) async throws -> URL {
        let server = try TestServer.shared
        let authority = server.folder.appending(path: "authority")
        let key = server.folder.appending(path: UUID().uuidString)
        try await TestServer.makeKey(key, type: type)
        try await FinishedProgram.output(of: [
            "/usr/bin/ssh-keygen", "-q", "-s", authority.path, "-I", "ops", "-n", NSUserName(), "-V", "+1h",
            key.path + ".pub",
        ])
        return key
    }

    private func login(_ identities: [SSHIdentity], agent: String? = nil) async throws -> String {
        let server = try TestServer.shared
        let transport = try SSHTransport(trusting: server, options: SSHOptions(agentSocketPath: agent))
        let connection = try await transport.connect(to: try server.host(keys: identities))
        let text = try await connection.run("echo in").output.text
        await transport.shutdown()
        return text
    }

    @Test("the certificate beside a key logs in", arguments: ["ed25519", "ecdsa"])
    func beside(type: String) async throws {
        let key = try await certified(type)
        #expect(try await login([.file(path: key.path, passphraseFile: nil)]) == "in\n")
    }

    @Test("a certificate that is named goes with the key that it was made for")
    func named() async throws {
        let key = try await certified("ed25519")
        let place = key.path + ".moved"
        try FileManager.default.moveItem(atPath: key.path + "-cert.pub", toPath: place)
        let file = SSHIdentity.file(path: key.path, passphraseFile: nil)
        #expect(try await login([file, .certificate(path: place)]) == "in\n")
    }

    @Test("an agent's certificate logs in")
    func agent() async throws {
        let key = try await certified("ed25519")
        let socket = try TestServer.shared.folder.appending(path: "agent-cert").path
        let agent = try await BackgroundProgram(["/usr/bin/ssh-agent", "-D", "-a", socket])
        defer { agent.stop() }
        try await agent.waitForLine(containing: "SSH_AUTH_SOCK")
        try await FinishedProgram.output(of: [
            "/usr/bin/env", "SSH_AUTH_SOCK=\(socket)", "/usr/bin/ssh-add", "-q", key.path,
        ])
        #expect(try await login([.agent], agent: socket) == "in\n")
    }
}
