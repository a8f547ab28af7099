import TestSupport
import Foundation
import Testing

/// The installed OpenSSH programs, which the tests take as the judge of its file formats.
enum OpenSSH {
    struct Missing: Error, CustomStringConvertible {
        let program: String
        var description: String {
            "\(program) is missing; the test suite needs it: apt-get install openssh-client openssh-server"
        }
    }

    /// The path of a program, or a clear failure.
    static func program(_ path: String) throws -> String {
        guard FileManager.default.isExecutableFile(atPath: path) else { throw Missing(program: path) }
        return path
    }

    /// Runs a shell script to its end; returns the standard output.
    @discardableResult
    static func shell(_ script: String, in folder: TemporaryFolder) async throws -> String {
        let file = try folder.write(script, to: "script-\(UUID().uuidString)")
        return try await FinishedProgram.run(["/bin/sh", file], in: folder.path).text
    }
}

/// A private folder that goes away with its owner.
final class TemporaryFolder: Sendable {
    let path: String

    init() throws {
        path = FileManager.default.temporaryDirectory.path + "/rollbook-tests-\(UUID().uuidString)"
        try FileManager.default.createDirectory(
            atPath: path,
            withIntermediateDirectories: true,
            attributes: [.posixPermissions: 0o700]
        )
    }

    deinit { try? FileManager.default.removeItem(atPath: path) }

    /// Writes a file with mode 0600 and returns its path.
    @discardableResult
    func write(_ content: some Sequence<UInt8>, to name: String) throws -> String {
        let file = "\(path)/\(name)"
        guard
            FileManager.default.createFile(
                atPath: file,
                contents: Data(content),
                attributes: [.posixPermissions: 0o600]
            )
        else { throw CocoaError(.fileWriteUnknown) }
        return file
    }

    @discardableResult
    func write(_ text: String, to name: String) throws -> String { try write(Array(text.utf8), to: name) }

    func bytes(of name: String) throws -> [UInt8] {
        Array(try Data(contentsOf: URL(fileURLWithPath: "\(path)/\(name)")))
    }
}

extension SplitMix64 {

    /// True once in `count` times.
    mutating func oneIn(_ count: Int) -> Bool { Int.random(in: 0..<count, using: &self) == 0 }

    mutating func pick<Element>(_ choices: [Element]) -> Element {
        choices[Int.random(in: 0..<choices.count, using: &self)]
    }
}
