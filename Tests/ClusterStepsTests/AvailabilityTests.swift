import ClusterModel
import Foundation
import RemoteShell
import TestSupport
import Testing

@testable import ClusterSteps

@Suite("What clients of the VIP notice, in a real shell")
struct AvailabilityTests {
    private static let unit = "rollbook-availability-9f3a12c4"
    private static let now = UTCMoment(seconds: 1_795_212_800)

    /// A host whose systemd starts nothing and whose curl is answered by `answer`.
    private func host(active: Bool = false, curl answer: String = "printf 201") throws -> HostTree {
        let host = try HostTree(try #require(HostName("master1")))
        try host.program("curl", "printf '%s\\n' \"$*\" >>\"\(host.root)/asked\"; \(answer)")
        try host.program("systemd-run", "printf '%s\\n' \"$*\" >\"\(host.root)/started\"")
        try host.program("systemctl", "[ \"$1\" != is-active ] || exit \(active ? 0 : 3)")
        let key = Data("key\n".utf8).base64EncodedString()
        try host.write(
            "/etc/kubernetes/admin.conf",
            """
            clusters:
            - cluster:
                certificate-authority-data: \(key)
            users:
            - user:
                client-certificate-data: \(key)
                client-key-data: \(key)

            """
        )
        try host.write("/run/.keep", "")
        return host
    }

    private func command(_ action: AvailabilityScript, _ host: HostTree) -> RemoteCommand {
        action.command(
            Self.unit,
            kubernetes: host.root + "/etc/kubernetes",
            server: "https://10.77.0.100:6443",
            below: host.root + "/run",
            for: .seconds(60)
        )
    }

    private func exists(_ path: String, _ host: HostTree) -> Bool {
        FileManager.default.fileExists(atPath: host.root + path)
    }

    @Test("it begins with the rights of admin.conf in files that only root reads, and not twice")
    func begins() async throws {
        let host = try host()
        defer { host.remove() }
        #expect(try await host.run(command(.start, host)).exitCode == 0)
        let key = host.root + "/run/\(Self.unit)/client.key"
        #expect(try String(contentsOfFile: key, encoding: .utf8) == "key\n")
        let mode = try FileManager.default.attributesOfItem(atPath: key)[.posixPermissions] as? Int
        #expect(mode == 0o600)
        let started = try String(contentsOfFile: host.root + "/started", encoding: .utf8)
        #expect(started.contains("--unit=\(Self.unit)") && !started.contains("key\n"))
        let running = try self.host(active: true)
        defer { running.remove() }
        #expect(try await running.run(command(.start, running)).exitCode == 0)
        #expect(!exists("/started", running))
    }

    @Test("its limit and its log are in milliseconds, also if date ignores widths")
    func milliseconds() async throws {
        let host = try host(curl: "printf '\\n200 0.001'")
        defer { host.remove() }
        try host.dateWithoutWidths()
        let folder = "\(host.root)/run/\(Self.unit)"
        let before = Int(Date.now.timeIntervalSince1970 * 1000)
        #expect(try await host.run(command(.start, host)).exitCode == 0)
        let limit = Int(try String(contentsOfFile: folder + "/until", encoding: .utf8).dropLast()) ?? 0
        try host.program("sleep", "echo 0 >\(folder)/until")
        _ = try await host.run(RemoteCommand(Script.availabilityLoop, [folder, "https://vip", ""]))
        let meanwhile = before...Int(Date.now.timeIntervalSince1970 * 1000)

        let log = try String(contentsOfFile: folder + "/log", encoding: .utf8).split(separator: "\n")
        #expect(meanwhile.contains(limit - 60_000), "\(limit)")
        #expect(log.count > 1 && log.allSatisfy { meanwhile.contains(Int($0.prefix { $0 != " " }) ?? 0) }, "\(log)")
    }

    @Test("an API server that cannot be reached at the beginning is said")
    func unreachable() async throws {
        let host = try host(curl: "echo 'curl: (7) refused' >&2; exit 7")
        defer { host.remove() }
        let answer = try await host.run(command(.start, host))
        #expect(answer.exitCode == 1)
        #expect(String(decoding: answer.errorOutput, as: UTF8.self).contains("refused"))
        #expect(!exists("/started", host) && !exists("/run/\(Self.unit)", host))
    }

    /// What the loop logs: reads every 200 ms but for 1.4 s from 1,000 ms on, a write that fails once, the last writes failing.
    private static let log = """
        1000000 r 200
        1000010 w 200
        1000200 r 200
        1000210 w 503
        1001600 r 200
        1000410 w 200
        1001800 r 000
        1000700 w 000
        1001900 r 200
        1002410 w 500

        """

    @Test("failures are counted, and a gap is from one success to the next, or to the end")
    func counts() async throws {
        let host = try host()
        defer { host.remove() }
        try host.write("/run/\(Self.unit)/log", Self.log)
        let answer = try await host.run(command(.report, host))
        let count = try #require(AvailabilityCount(answer.text, at: Self.now), "\(answer)")
        #expect(count.reads == .init(sent: 5, failed: 1, longestGap: 1400))
        #expect(count.writes == .init(sent: 5, failed: 3, longestGap: 2000))
        #expect(count.seconds == 2)
        #expect(
            count.text
                == "1 of 5 reads failed, longest gap 1.4 s; 3 of 5 writes failed, longest gap 2.0 s"
        )
        #expect(!exists("/run/\(Self.unit)", host), "the keys are gone")
    }

    @Test("where the certificates have a name, clients' way is by that name to the VIP; and no proxy is asked")
    func named() async throws {
        let host = try host()
        defer { host.remove() }
        try host.write("/etc/kubernetes/admin.conf", "    server: https://k8s.example.org:6443\n")
        #expect(try await host.run(command(.start, host)).exitCode == 0)
        let options = try String(contentsOfFile: host.root + "/run/\(Self.unit)/curl", encoding: .utf8)
        #expect(options.contains("resolve = \"k8s.example.org:6443:10.77.0.100\"\n"))
        #expect(options.contains("noproxy = \"*\"\n"))
        let asked = try String(contentsOfFile: host.root + "/asked", encoding: .utf8)
        #expect(asked.contains(" https://k8s.example.org:6443/apis/apiregistration.k8s.io/v1/apiservices\n"))
    }

    @Test("an aggregated API that answers is counted as well")
    func aggregated() async throws {
        let list =
            #"{"items":[{"metadata":{"name":"v1."},"spec":{"version":"v1"}},"#
            + #"{"metadata":{"name":"v1beta1.metrics.k8s.io"},"spec":{"service":{"name":"metrics-server"}}}]}"#
        let host = try host(curl: "case $* in */apiservices) echo '\(list)' ;; *) printf 200 ;; esac")
        defer { host.remove() }
        #expect(try await host.run(command(.start, host)).exitCode == 0)
        let started = try String(contentsOfFile: host.root + "/started", encoding: .utf8)
        #expect(started.hasSuffix(" https://10.77.0.100:6443 metrics.k8s.io/v1beta1\n"))
        try host.write("/run/\(Self.unit)/log", Self.log + "1000100 a 200\n1000600 a 503\n1001100 a 200\n")
        let count = try #require(AvailabilityCount(try await host.run(command(.report, host)).text, at: Self.now))
        #expect(count.aggregated == .init(sent: 3, failed: 1, longestGap: 1310))
        #expect(count.text.hasSuffix("; 1 of 3 reads of metrics.k8s.io/v1beta1 failed, longest gap 1.3 s"))
    }

    @Test("a report that was lost is given again")
    func again() async throws {
        let host = try host()
        defer { host.remove() }
        try host.write("/run/\(Self.unit)/log", Self.log)
        let first = try await host.run(command(.report, host))
        let second = try await host.run(command(.report, host))
        #expect(first.text.lines.dropLast() == second.text.lines.dropLast() && second.exitCode == 0)
        #expect(second.text.contains("write 5 3 2000"))
    }

    @Test("a host that was restarted meanwhile has counted nothing, and that is said")
    func restarted() async throws {
        let host = try host()
        defer { host.remove() }
        let answer = try await host.run(command(.report, host))
        #expect(answer.exitCode == 1)
        #expect(String(decoding: answer.errorOutput, as: UTF8.self).contains("restarted"))
    }

    @Test("stopped, it leaves nothing behind")
    func stops() async throws {
        let host = try host()
        defer { host.remove() }
        _ = try await host.run(command(.start, host))
        _ = try await host.run(command(.stop, host))
        #expect(!exists("/run/\(Self.unit)", host))
        let asked = try String(contentsOfFile: host.root + "/asked", encoding: .utf8)
        #expect(asked.contains("-X DELETE") && asked.contains("configmaps/rollbook-availability"))
    }

    @Test("a master that is relieved leaves the ConfigMap to the one that takes over")
    func relieved() async throws {
        let host = try host()
        defer { host.remove() }
        try host.write("/run/\(Self.unit)/log", Self.log)
        let answer = try await host.run(command(.relieve, host))
        #expect(AvailabilityCount(answer.text, at: Self.now)?.writes.sent == 5)
        #expect(!exists("/asked", host) && !exists("/run/\(Self.unit)", host))
    }

    @Test("the time between its limit and a new start is no gap")
    func pause() async throws {
        let host = try host()
        defer { host.remove() }
        let log = ["1000 start", "1100 w 200", "2100 w 200", "900000 start", "900100 w 200", "902100 w 200"]
        try host.write("/run/\(Self.unit)/log", log.asText)
        let count = AvailabilityCount(try await host.run(command(.report, host)).text, at: Self.now)
        #expect(count?.seconds == 3 && count?.writes == .init(sent: 4, failed: 0, longestGap: 2000))
    }

    @Test("the loop logs what the API server or curl said of a failed request, and ends at its limit without its key")
    func loop() async throws {
        let host = try host()
        defer { host.remove() }
        let folder = "/run/\(Self.unit)"
        try host.write(folder + "/until", "99999999999999\n")
        try host.write(folder + "/client.key", "key")
        try host.program(
            "curl",
            """
            case $* in
            *PATCH*) printf '{\\n  "message": "etcdserver: request timed out"\\n}\\n500 7.001' ;;
            *) echo 'curl: (7) Failed to connect' >&2; printf '\\n000 0.002'; exit 7 ;;
            esac
            if grep -qs ' r ' "\(host.root + folder)/log"; then echo 0 >"\(host.root + folder)/until"; fi
            """
        )
        _ = try await host.run(RemoteCommand(Script.availabilityLoop, [host.root + folder, "https://vip", ""]))
        #expect(!exists(folder + "/client.key", host))
        let count = AvailabilityCount(try await host.run(command(.report, host)).text, at: Self.now)
        #expect(
            Set((count?.failures ?? []).map { "\($0.kind) \($0.status) \($0.error)" }) == [
                "write 500 etcdserver: request timed out", "read 0 curl: (7) Failed to connect",
            ]
        )
    }

    @Test("failures keep their time by the controller's clock and their error; those in a row are one entry")
    func failures() throws {
        let text = """
            failed 5000 r 000 0.001 curl: (7) Failed to connect after 0 ms
            failed 5210 r 000 0.001 curl: (7) Failed to connect after 12 ms
            failed 9000 r 000 0.001 curl: (7) Failed to connect after 0 ms
            failed 9500 w 500 7.0 {  "kind": "Status",  "message": "etcdserver: request timed out",  "code": 500}
            failed 9600 w 503
            seconds 9
            read 40 3 600
            write 9 2 7400
            clock 10000

            """
        let failures = try #require(AvailabilityCount(text, at: Self.now)?.failures)
        #expect(
            failures.map(\.text) == [
                "1 write failed in 7.0 s: HTTP 500, etcdserver: request timed out",
                "2 reads failed in 0.2 s: no answer, curl: (7) Failed to connect after 0 ms",
                "1 read failed in 0.0 s: no answer, curl: (7) Failed to connect after 0 ms",
                "1 write failed in 0.0 s: HTTP 503",
            ]
        )
        #expect(failures.map { Self.now.milliseconds - $0.from.milliseconds } == [7500, 5001, 1001, 400])
    }

    @Test("only its three lines are a count")
    func parse() {
        #expect(AvailabilityCount("seconds 1\nread 1 0 1", at: Self.now) == nil)
        #expect(AvailabilityCount("seconds 1\nread 1 0\nwrite 1 0 1", at: Self.now) == nil)
        #expect(AvailabilityCount("", at: Self.now) == nil)
    }
}
