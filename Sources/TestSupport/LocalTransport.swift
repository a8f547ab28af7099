package import ClusterModel
import FoundationEssentials
package import RemoteShell
import Subprocess
import SystemPackage

/// A host connection without a network: command lines run in this machine's `/bin/sh`, as sshd would run them.
///
/// Paths of the host are moved below a folder of the test, so nothing outside of it is touched.
package struct LocalTransport: ExecTransport {
    package let host: HostName
    private let shell: String
    private let moved: [(from: String, to: String)]

    /// A host whose `/var/lib/rollbook-host` is `folder`, with other texts of its command lines replaced in order.
    package init(
        host: HostName,
        folder: String,
        shell: String = "/bin/sh",
        replacing moved: [(from: String, to: String)] = []
    ) {
        self.host = host
        self.shell = shell
        self.moved = [("/var/lib/rollbook-host", folder)] + moved
    }

    package func exec(_ request: ExecRequest) async throws(TransportError) -> ChannelEnd {
        var line = move(request.commandLine)
        do {
            var input: [UInt8] = []
            while let source = request.input {
                let part = try source.read(upTo: 65536)
                if part.isEmpty { break }
                input += part
            }
            // A long script comes before the command's own input, and its line has its length.
            if line.utf8.count < 2000,
                let size = line.firstMatch(of: /dd bs=([0-9]+) count=1 iflag/).flatMap({ Int($0.1) }),
                input.starts(with: "case $s in".utf8), size <= input.count
            {
                let script = Array(move(String(decoding: input[..<size], as: UTF8.self)).utf8)
                line.replace("dd bs=\(size) ", with: "dd bs=\(script.count) ")
                input.replaceSubrange(..<size, with: script)
            }
            let result = try await Subprocess.run(
                .path(.init(shell)),
                arguments: ["-c", line],
                input: .fileDescriptor(try Self.file(with: input), closeAfterSpawningProcess: true),
                output: .bytes(limit: 64 << 20),
                error: .bytes(limit: 16 << 20)
            )
            try request.output.write(unsafe result.standardOutput.span.bytes)
            try request.errorOutput.write(unsafe result.standardError.span.bytes)
            switch result.terminationStatus {
            case .exited(let code): return ChannelEnd(exitStatus: Int32(code))
            case .signaled(let signal): return ChannelEnd(exitStatus: 0, signal: "\(signal)")
            }
        } catch {
            throw TransportError(.lost, host: host, "\(error)", commandMayHaveStarted: true)
        }
    }

    private func move(_ text: String) -> String {
        moved.reduce(text) { $0.parts(between: $1.from).joined(separator: $1.to) }
    }

    /// Input that a command need not read: one that ends early does not break a pipe, which would end this process.
    private static func file(with bytes: [UInt8]) throws -> FileDescriptor {
        let path = "/tmp/rollbook-input-\(UInt64.random(in: .min ... .max))"
        let file = try FileDescriptor.open(
            FilePath(path),
            .readWrite,
            options: [.create, .exclusiveCreate, .closeOnExec],
            permissions: .ownerReadWrite
        )
        try FileManager.default.removeItem(atPath: path)
        try file.writeAll(bytes)
        try file.seek(offset: 0, from: .start)
        return file
    }

    package func close() async {}
}
