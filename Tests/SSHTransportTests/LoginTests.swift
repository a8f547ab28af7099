import ClusterModel
import Foundation
import RemoteShell
import TestSupport
import Testing

@testable import SSHTransport

@Suite("Logging in", .sshd())
struct LoginTests {
    @Test(
        "keys of every usual kind log in, plain and encrypted",
        arguments: ["ed25519", "ecdsa", "rsa"],
        ["", "correct horse"]
    )
    func keyFiles(type: String, passphrase: String) async throws {
        let server = try TestServer.shared
        let key = try await newKey(type, passphrase: passphrase)
        try server.authorize(key.appendingPathExtension("pub"))
        var passphraseFile: String?
        if !passphrase.isEmpty { passphraseFile = try secretFile("\(passphrase)\n") }
        try await expectLogin(with: [.file(path: key.path, passphraseFile: passphraseFile)])
    }

    @Test(
        "keys in the older PEM formats log in",
        arguments: [("ecdsa", "PEM"), ("ecdsa", "PKCS8"), ("rsa", "PEM"), ("rsa", "PKCS8")]
    )
    func pem(type: String, format: String) async throws {
        let server = try TestServer.shared
        let key = server.folder.appending(path: UUID().uuidString)
        try await FinishedProgram.output(of: [
            "/usr/bin/ssh-keygen", "-q", "-t", type, "-m", format, "-N", "", "-f", key.path,
        ])
        try server.authorize(key.appendingPathExtension("pub"))
        try await expectLogin(with: [.file(path: key.path, passphraseFile: nil)])
    }

    @Test("a wrong passphrase is named as such")
    func wrongPassphrase() async throws {
        let key = try await newKey("ed25519", passphrase: "right")
        try TestServer.shared.authorize(key.appendingPathExtension("pub"))
        let error = try await loginError(with: [.file(path: key.path, passphraseFile: try secretFile("wrong\n"))])
        #expect(error.kind == .authenticationFailed)
        #expect(error.event.hasPrefix("wrong passphrase for key ssh-ed25519 SHA256:"))
        #expect(error.event.contains(key.path))
    }

    @Test("an encrypted key without a passphrase says what to do")
    func missingPassphrase() async throws {
        let key = try await newKey("ed25519", passphrase: "right")
        let error = try await loginError(with: [.file(path: key.path, passphraseFile: nil)])
        #expect(error.event == "key \(key.path) needs a passphrase")
        #expect(error.next?.contains("ssh-add \(key.path)") == true)
    }

    @Test("every curve of ECDSA signs", arguments: [256, 384, 521])
    func curves(bits: Int) async throws {
        let key = try await newKey("ecdsa", bits: bits)
        try TestServer.shared.authorize(key.appendingPathExtension("pub"))
        try await expectLogin(with: [.file(path: key.path, passphraseFile: nil)])
    }

    @Test("a refused key is named with its fingerprint, file and user")
    func refused() async throws {
        let key = try await newKey("ed25519")
        let error = try await loginError(with: [.file(path: key.path, passphraseFile: nil)])
        #expect(error.kind == .authenticationFailed)
        #expect(error.event.hasPrefix("the server refused user \(NSUserName()) with key ssh-ed25519 SHA256:"))
        #expect(error.event.contains("(\(key.path))"))
        #expect(error.commandMayHaveStarted == false)
    }

    @Test("keys are tried in their order until one serves, or the server has had enough")
    func manyKeys() async throws {
        let server = try TestServer.shared
        let good = SSHIdentity.file(path: server.folder.appending(path: "user").path, passphraseFile: nil)
        let bad = try await newKeys(6).map { SSHIdentity.file(path: $0.path, passphraseFile: nil) }
        try await expectLogin(with: bad.prefix(4) + [good])
        let error = try await loginError(with: bad + [good])
        #expect(error.event.contains("Too many authentication failures"))
        #expect(error.event.contains(" and ssh-ed25519 SHA256:"))
        #expect(error.next == "name the right key: identityFile in the inventory, or IdentityFile in ~/.ssh/config")
    }

    @Test("a key that the agent holds is used in the place of its file: encrypted, missing, or the public half")
    func heldKeys() async throws {
        let server = try TestServer.shared
        let (right, other) = (
            try await newKey("ed25519", passphrase: "x1234"), try await newKeys(6)
        )
        try server.authorize(right.appendingPathExtension("pub"))
        try await withAgent(holding: other) { socket in
            try await FinishedProgram.output(of: [
                "/bin/sh", "-c",
                """
                export SSH_AUTH_SOCK="$1" SSH_ASKPASS_REQUIRE=force SSH_ASKPASS="$2.ask"
                printf '#!/bin/sh\necho x1234\n' >"$2.ask"; chmod 700 "$2.ask"; ssh-add -q "$2" </dev/null
                """, "sh", socket, right.path,
            ])
            for path in [right.path, right.path + ".pub"] {
                try await expectLogin(with: [.file(path: path, passphraseFile: nil), .agent], agent: socket)
            }
            try FileManager.default.removeItem(at: right)
            try await expectLogin(with: [.file(path: right.path, passphraseFile: nil)], agent: socket)
        }
    }

    @Test("every problem is told, and the remedy is that of the key's file")
    func allProblems() async throws {
        let key = try await newKey("ed25519")
        try FileManager.default.setAttributes([.posixPermissions: 0o644], ofItemAtPath: key.path)
        let error = try await loginError(with: [.agent, .file(path: key.path, passphraseFile: nil)])
        #expect(
            error.event
                == "there is no SSH agent: SSH_AUTH_SOCK is not set; \(key.path): mode 0644; want 0600"
        )
        #expect(error.next == "chmod 600 \(key.path)")
    }

    @Test("a key file that others can read is refused before anything is contacted", arguments: [0o644, 0o640, 0o604])
    func mode(mode: Int) async throws {
        let key = try await newKey("ed25519")
        try FileManager.default.setAttributes([.posixPermissions: mode], ofItemAtPath: key.path)
        let error = try await loginError(with: [.file(path: key.path, passphraseFile: nil)])
        #expect(error.kind == .localFile)
        #expect(error.event == "\(key.path): mode 0\(String(mode, radix: 8)); want 0600")
        #expect(error.exitCode == .security)
    }

    @Test("a missing key file is named")
    func missingFile() async throws {
        let error = try await loginError(with: [.file(path: "/nonexistent/key", passphraseFile: nil)])
        #expect(error.kind == .localFile)
        #expect(error.event == "/nonexistent/key: no such file or directory")
    }

    @Test("a public key given as the key is refused with a hint")
    func publicKeyFile() async throws {
        let server = try TestServer.shared
        let file = server.folder.appending(path: UUID().uuidString)
        try FileManager.default.copyItem(at: server.folder.appending(path: "user.pub"), to: file)
        try FileManager.default.setAttributes([.posixPermissions: 0o600], ofItemAtPath: file.path)
        let error = try await loginError(with: [.file(path: file.path, passphraseFile: nil)])
        #expect(error.event == "\(file.path) is not a private key")
    }

    @Test("keys of an agent log in", arguments: ["ed25519", "ecdsa", "rsa"])
    func agent(type: String) async throws {
        let server = try TestServer.shared
        let key = try await newKey(type)
        try server.authorize(key.appendingPathExtension("pub"))
        try await withAgent(holding: [key]) { socket in
            try await expectLogin(with: [.agent], agent: socket)
        }
    }

    @Test("a FIDO key of an agent logs in")
    func securityKey() async throws {
        let server = try TestServer.shared
        let socket = server.folder.appending(path: "token-\(UUID().uuidString.prefix(8))")
        let script = URL(filePath: #filePath).deletingLastPathComponent().appending(path: "Fixtures/fido-agent")
        let agent = try await BackgroundProgram(["sh", "-c", #"exec "$@" 2>&1"#, "sh", script.path, socket.path])
        defer { agent.stop() }
        try await agent.waitForLine(containing: "listening")
        try server.authorize(socket.appendingPathExtension("pub"))
        try await expectLogin(with: [.agent], agent: socket.path)
    }

    @Test("an agent that is gone, empty or not configured is named")
    func agentTrouble() async throws {
        let noFile = "there is no key file to log in with, and "
        let gone = try await loginError(with: [.agent], agent: "/nonexistent/agent")
        #expect(
            gone.event
                == "\(noFile)the SSH agent cannot be reached (/nonexistent/agent): no such file or directory"
        )
        let none = try await loginError(with: [.agent])
        #expect(none.event == "\(noFile)there is no SSH agent: SSH_AUTH_SOCK is not set")
        try await withAgent(holding: []) { socket in
            let empty = try await loginError(with: [.agent], agent: socket)
            #expect(empty.event == "\(noFile)the SSH agent holds no keys")
        }
    }

    @Test("an unusable identity does not matter while another one serves")
    func fallback() async throws {
        let server = try TestServer.shared
        let good = SSHIdentity.file(path: server.folder.appending(path: "user").path, passphraseFile: nil)
        try await expectLogin(with: [.agent, good])
    }

    // MARK: Helpers

    private func newKeys(_ count: Int) async throws -> [URL] {
        var keys: [URL] = []
        for _ in 0..<count { keys.append(try await newKey("ed25519")) }
        return keys
    }

    private func newKey(_ type: String, bits: Int? = nil, passphrase: String = "") async throws -> URL {
        let file = try TestServer.shared.folder.appending(path: UUID().uuidString)
        try await TestServer.makeKey(file, type: type, bits: bits, passphrase: passphrase)
        return file
    }

    private func secretFile(_ text: String) throws -> String {
        let file = try TestServer.shared.folder.appending(path: UUID().uuidString).path
        _ = FileManager.default.createFile(
            atPath: file,
            contents: Data(text.utf8),
            attributes: [.posixPermissions: 0o600]
        )
        return file
    }

    private func expectLogin(with keys: [SSHIdentity], agent: String? = nil) async throws {
        let server = try TestServer.shared
        let transport = try SSHTransport(trusting: server, options: SSHOptions(agentSocketPath: agent))
        let connection = try await transport.connect(to: try server.host(keys: keys))
        let text = try await connection.run("echo in").output.text
        #expect(text == "in\n")
        await transport.shutdown()
    }

    private func loginError(with keys: [SSHIdentity], agent: String? = nil) async throws -> TransportError {
        let server = try TestServer.shared
        let transport = try SSHTransport(trusting: server, options: SSHOptions(agentSocketPath: agent))
        let host = try server.host(keys: keys)
        let error = await #expect(throws: TransportError.self) { _ = try await transport.connect(to: host) }
        await transport.shutdown()
        return try #require(error)
    }

    private func withAgent(holding keys: [URL], _ body: (String) async throws -> Void) async throws {
        let socket = try TestServer.shared.folder.appending(path: "agent-\(UUID().uuidString.prefix(8))").path
        let agent = try await BackgroundProgram(["/usr/bin/ssh-agent", "-D", "-a", socket])
        defer { agent.stop() }
        try await agent.waitForLine(containing: "SSH_AUTH_SOCK")
        for key in keys {
            try await FinishedProgram.output(of: [
                "/usr/bin/env", "SSH_AUTH_SOCK=\(socket)", "/usr/bin/ssh-add", "-q", key.path,
            ])
        }
        try await body(socket)
    }
}
