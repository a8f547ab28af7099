import ClusterModel
import FoundationEssentials
import Glibc
import Testing

@testable import BackupStore

@Suite("The room in which a host's programs run")
struct WorkroomTests {
    let sandbox: Sandbox
    let folder: Directory

    init() throws {
        sandbox = try Sandbox()
        folder = try Directory.root(at: sandbox.path + "/room", create: true)
    }

    private func isolated<Value: Sendable>(
        deadline: Duration = .seconds(300),
        _ work: @escaping @Sendable (Workroom) async throws -> Value
    ) async throws -> Value {
        try await Workroom.open(
            try .isolated(.standard, on: folder),
            for: "a test",
            deadline: deadline,
            time: TestTime(),
            work
        )
    }

    @Test("has no privileges, no network, and none of this machine's files or processes")
    func walls() async throws {
        let secret = sandbox.path
        let seen = try await isolated { room in
            try await room.require(
                """
                [ "$(id -u)" = 0 ] || echo not root
                grep -E '^(CapEff|CapPrm|NoNewPrivs):' /proc/self/status
                grep -o '^ *[a-z0-9]*:' /proc/net/dev | tr -d ' '
                for path in "$1" /etc /home /root /run /sys /var; do [ ! -e "$path" ] || echo "sees $path"; done
                touch /usr/written 2>/dev/null && echo writes
                cat /proc/1/comm
                """,
                [secret]
            )
        }
        let none = String(repeating: "0", count: 16)
        // Kernels with tunnel modules give every network namespace their idle devices.
        let lines = seen.split(separator: "\n").filter {
            $0.wholeMatch(of: /(sit|tunl|gre|gretap|erspan|ip6tnl|ip6gre)0:/) == nil
        }
        #expect(
            lines
                == ["not root", "CapPrm:\t\(none)", "CapEff:\t\(none)", "NoNewPrivs:\t1", "lo:", "sh"].map { $0[...] }
        )
    }

    @Test("opens also where bubblewrap's children get no capabilities, as under Ubuntu's AppArmor profile")
    func withoutCapabilities() async throws {
        // The room's user has to reach this program, so it cannot be in a private folder.
        let tools = "/tmp/rollbook-bwrap-\(UInt64.random(in: .min ... .max))"
        try FileManager.default.createDirectory(atPath: tools, withIntermediateDirectories: false)
        defer { try? FileManager.default.removeItem(atPath: tools) }
        let script = """
            #!/bin/sh
            for word; do
                shift
                if [ "$word" = --cap-add ]; then skip=1; elif [ -n "$skip" ]; then skip=; else set -- "$@" "$word"; fi
            done
            exec /usr/bin/bwrap "$@"

            """
        try Data(script.utf8).write(to: URL(filePath: tools + "/bwrap"))
        for path in [tools, tools + "/bwrap"] {
            try FileManager.default.setAttributes([.posixPermissions: 0o755], ofItemAtPath: path)
        }
        let walls = try WorkroomWalls.isolated(ToolPath([tools]), on: folder)
        let seen = try await Workroom.open(walls, for: "a test", deadline: .seconds(300), time: TestTime()) { room in
            try await room.require("[ $(id -u) != 0 ] && [ ! -e /etc ] && echo kept >file && cat file", [])
        }
        #expect(seen.hasPrefix("kept"))
    }

    @Test("gives back bytes, words and exit codes as they are")
    func roundTrip() async throws {
        let bytes = (0..<3_000_000).map { UInt8(truncatingIfNeeded: $0 &* 31) } + Array("\nrun 4\nexit".utf8)
        let word = "it's \"$HOME\" `id` \\ 한글\nnext line"
        try await isolated { room in
            try await room.put(bytes, as: "file")
            try await room.put([], as: "empty")
            #expect(try await room.run(["cat", "file", "empty"]).output == bytes)
            #expect(try await room.run(["printf", "%s|", word, ""]).text == word + "||")
            for _ in 0..<50 { #expect(try await room.run(["true"]).exitCode == 0) }
            let failed = try await room.run(["sh", "-c", "echo out; echo why >&2; exit 3"])
            #expect(failed.exitCode == 3 && failed.text == "out\n" && failed.complaint == "why")
            #expect(try await room.run(["no-such-program"]).wasCutOff)
        }
        #expect(try folder.names() == [])
    }

    @Test("a file that cannot be written is an error, and its bytes are not taken for requests")
    func unwritable() async throws {
        try await isolated { room in
            var error: BackupError?
            do { try await room.put("run 9\ntouch hit", as: "/usr/file") } catch let thrown as BackupError {
                error = thrown
            }
            #expect(error?.code == .stepFailed)
            #expect(try await room.require("ls") == "")
        }
    }

    @Test("at its deadline its servers end, also one that left its session, and its files go")
    func deadline() async throws {
        let seconds = String(Int.random(in: 1_000_000...9_000_000))
        let error = await #expect(throws: BackupError.self) {
            try await isolated(deadline: .seconds(2)) { room in
                try await room.start("server", ["setsid", "sleep", seconds])
                _ = try await room.run(["sleep", seconds])
            }
        }
        #expect(error?.code == .deadline)
        let commands = try FileManager.default.contentsOfDirectory(atPath: "/proc").compactMap {
            try? Data(contentsOf: URL(filePath: "/proc/\($0)/cmdline"))
        }
        #expect(!commands.isEmpty && !commands.contains { String(decoding: $0, as: UTF8.self).contains(seconds) })
        #expect(try folder.names() == [])
    }

    @Test("without bubblewrap there is no room, and the message names the package")
    func missing() {
        let error = #expect(throws: BackupError.self) { try WorkroomWalls.isolated(ToolPath([sandbox.path])) }
        #expect(error?.code == .refused && error?.message.next == "apt-get install bubblewrap")
    }
}
