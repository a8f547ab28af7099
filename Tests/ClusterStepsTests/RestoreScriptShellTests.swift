import BackupStore
import ClusterModel
import Foundation
import RemoteShell
import TestSupport
import Testing

@testable import ClusterSteps

/// What a restore does to a host, in a real shell: once, twice, undone, and killed at any command.
@Suite("Stopping the control plane and placing restored data, in a real shell")
struct RestoreScriptShellTests {
    private static let run = "20261120T221302Z-9f3a12c4"
    private static let pods = ["kube-apiserver", "kube-controller-manager", "kube-scheduler"]

    /// One of the scripts that change a host.
    enum Action: String, CaseIterable, CustomTestStringConvertible {
        case park, start, place, takeAway, putBack

        var testDescription: String { rawValue }
    }

    /// A master with a kubelet that runs the three pods, etcd's data, and a restored member's archive.
    private struct Master {
        let host: EtcdHostTree
        let database: FileDigest

        var root: String { host.root }

        init(_ form: EtcdHostTree.Form = .manifest, hasOwnLog: Bool = false) async throws {
            host = try EtcdHostTree(form, hasOwnLog: hasOwnLog)
            for pod in RestoreScriptShellTests.pods {
                try host.tree.write("/etc/kubernetes/manifests/\(pod).yaml", "the manifest of \(pod)\n", mode: 0o600)
            }
            try host.tree.program(
                "sleep",
                """
                [ -e @/unit ] || systemctl kubelet
                i=5000
                for p in \(RestoreScriptShellTests.pods.joined(separator: " ")); do
                    i=$((i + 1))
                    if [ -e "@/etc/kubernetes/manifests/$p.yaml" ]; then
                        /usr/bin/mkdir -p @/proc/$i; printf '%.15s\\n' "$p" >@/proc/$i/comm
                        printf '%s\\0--v=2\\0' "$p" >@/proc/$i/cmdline
                    else /usr/bin/rm -rf @/proc/$i; fi
                done
                """
            )
            let made = host.root + ".made"
            try FileManager.default.createDirectory(atPath: made + "/member/snap", withIntermediateDirectories: true)
            try FileManager.default.createDirectory(atPath: made + "/member/wal", withIntermediateDirectories: true)
            let bytes = Array("restored data".utf8)
            try Data(bytes).write(to: URL(filePath: made + "/member/snap/db"))
            try Data("new log".utf8).write(to: URL(filePath: made + "/member/wal/0.wal"))
            try await host.do(
                RemoteCommand("tar --create --file=\"$1/m.tar.gz\" --gzip --directory=\"$1\" member && sleep 1", [made])
            )
            database = FileDigest(of: bytes)
        }

        /// The archive's bytes.
        func packed() throws -> [UInt8] { [UInt8](try Data(contentsOf: URL(filePath: root + ".made/m.tar.gz"))) }

        var isServing: Bool { FileManager.default.fileExists(atPath: root + "/proc/5001") }

        func remove() {
            host.remove()
            try? FileManager.default.removeItem(atPath: root + ".made")
        }

        func send(_ bytes: [UInt8], attempt: Int = 1) async throws -> CommandResult {
            try await host.tree.connection.run(
                etcd(Script.prepareEtcdDataReceive, [RestoreScriptShellTests.run, String(attempt)]),
                input: .bytes(bytes),
                limits: CommandLimits(deadline: .seconds(20))
            )
        }

        /// Checks what was sent, and gives it its name.
        func check(_ sha256: String? = nil, attempt: Int = 1) -> RemoteCommand {
            let database = sha256 ?? database.sha256
            return etcd(Script.prepareEtcdDataCheck, [RestoreScriptShellTests.run, String(attempt), database])
        }

        /// Brings the new data to the host, while etcd runs.
        func makeData() async throws {
            #expect(try await send(try packed()).succeeded)
            try await host.do(check())
        }

        /// What lies beside the data and the log, and was not there before.
        var beside: [String] {
            let names = (try? FileManager.default.contentsOfDirectory(atPath: root + "/var/lib")) ?? []
            return names.filter { $0.contains(".restore-") }.sorted()
        }

        func etcd(_ script: StaticString, _ arguments: [String] = []) -> RemoteCommand {
            RemoteCommand(
                script,
                [root + "/etc/kubernetes"] + arguments
            )
        }

        func pods(_ script: StaticString) -> RemoteCommand {
            RemoteCommand(script, [root + "/etc/kubernetes"])
        }

        func command(_ action: Action) -> RemoteCommand {
            let run = RestoreScriptShellTests.run
            return switch action {
            case .park: pods(Script.parkControlPlane)
            case .start: pods(Script.startControlPlane)
            case .place: etcd(Script.restoreEtcdData, [run])
            case .takeAway: etcd(Script.restoreEtcdDataUndo, [run])
            case .putBack: etcd(Script.setEtcdDataAsideUndo, [host.data + ".before-" + run])
            }
        }

        /// Lets everything have been done that comes before an action.
        func prepare(for action: Action) async throws {
            guard action != .park else { return }
            if action != .start { try await makeData() }
            try await host.do(command(.park))
            guard action != .start else { return }
            try await host.do(etcd(Script.parkEtcd))
            try await host.do(etcd(Script.setEtcdDataAside, [RestoreScriptShellTests.run]))
            guard action != .place else { return }
            try await host.do(command(.place))
        }
    }

    private func prepared(for action: Action, _ form: EtcdHostTree.Form = .manifest) async throws -> Master {
        let master = try await Master(form)
        try await master.prepare(for: action)
        return master
    }

    @Test(
        "a snapshot and its changed blocks give the database, and a wrong snapshot is refused",
        arguments: ["fast", "gently"]
    )
    func changedBlocks(pace: String) async throws {
        let master = try await Master()
        defer { master.remove() }
        let making: StaticString = """
            cd "$1" && rm member/snap/db && mkdir blocks && printf new >blocks/1 && tar -czf m.tar.gz blocks member &&
            { head -c 1048576 /dev/zero; echo old and trailer; } | gzip >right && echo other | gzip >wrong
            """
        try await master.host.do(RemoteCommand(making, [master.root + ".made"]))
        let database = FileDigest(of: [UInt8](repeating: 0, count: 1 << 20) + Array("new".utf8))
        for snapshot in ["wrong", "right"] {
            #expect(try await master.send(try master.packed()).succeeded)
            let sent = try await master.host.tree.connection.run(
                master.etcd(Script.prepareEtcdDataReceive, [Self.run, "1", pace, "gzip", String(database.bytes)]),
                input: .bytes([UInt8](try Data(contentsOf: URL(filePath: master.root + ".made/" + snapshot)))),
                limits: .short
            )
            #expect(sent.succeeded, "\(sent.errorOutput.text)")
            let checked = try await master.host.tree.run(master.check(database.sha256))
            #expect(checked.exitCode == (snapshot == "right" ? 0 : 1))
        }
        let made = master.host.data + ".restore-" + Self.run
        #expect(try FileManager.default.contentsOfDirectory(atPath: made) == ["member"])
    }

    @Test("done twice it leaves what once leaves", arguments: Action.allCases)
    func twice(action: Action) async throws {
        let master = try await prepared(for: action)
        defer { master.remove() }
        try await master.host.do(master.command(action))
        let once = try master.host.listing()
        try await master.host.do(master.command(action))
        #expect(try master.host.listing() == once)
    }

    /// Every third command; all of them with `ROLLBOOK_CRASH_DEPTH2=all`.
    private static func sampled(_ numbers: ClosedRange<Int>, from shift: Int) -> [Int] {
        if Sampling.isWhole { return Array(numbers) }
        return numbers.filter { ($0 + shift) % 3 == 0 }
    }

    @Test("killed before any command of it, a second run completes it", arguments: Action.allCases)
    func killed(action: Action) async throws {
        let master = try await prepared(for: action)
        defer { master.remove() }
        let host = master.host
        try await host.keep()
        try host.countCommands()
        try await host.do(master.command(action))
        let expected = try host.listing()
        let count = host.commands
        #expect(count >= 2)
        for number in Self.sampled(1...max(1, count), from: Action.allCases.firstIndex(of: action) ?? 0) {
            try await host.restore()
            try host.countCommands(killAt: number)
            _ = try? await host.do(master.command(action))
            try host.countCommands()
            try await host.do(master.command(action))
            let found = try host.listing()
            #expect(found == expected, "killed before command \(number)")
        }
    }

    @Test(
        "killed anywhere while restored data is placed, giving up puts the old data back, and nothing is left",
        arguments: [false, true]
    )
    func killedAndGivenUp(hasOwnLog: Bool) async throws {
        let master = try await Master(hasOwnLog: hasOwnLog)
        defer { master.remove() }
        let host = master.host
        try await host.do(master.command(.park))
        try await host.do(master.etcd(Script.parkEtcd))
        let before = try host.listing()
        try await master.makeData()
        try await host.do(master.etcd(Script.setEtcdDataAside, [Self.run]))
        try await host.keep()
        try host.countCommands()
        try await host.do(master.command(.place))
        let count = host.commands
        #expect(count >= 2)
        for number in Self.sampled(1...(count + 1), from: 0) {
            try await host.restore()
            try host.countCommands(killAt: number)
            _ = try? await host.do(master.command(.place))
            try host.countCommands()
            // The step has no outcome, so nothing but this is undone.
            try await host.do(master.command(.putBack))
            #expect(try host.listing() == before, "killed before command \(number)")
        }
    }

    @Test("stopped and started again, every manifest is as it was, and the processes were gone meanwhile")
    func parkAndStart() async throws {
        let master = try await Master()
        defer { master.remove() }
        func files() throws -> [String] { try master.host.listing().filter { !$0.contains("rollbook-host") } }
        #expect(master.isServing)
        let before = try files()
        try await master.host.do(master.command(.park))
        #expect(!master.isServing)
        var paths = ClusterPaths()
        paths.kubernetes = master.root + "/etc/kubernetes"
        let fact = ControlPlanePods(paths: paths)
        func look() async throws -> ControlPlanePods.Value {
            try fact.parse(try await master.host.tree.run(fact.command))
        }
        let parked = try await look()
        #expect(parked.placed == [] && parked.parked == Self.pods && parked.running == [])
        try await master.host.do(master.command(.start))
        try await master.host.do(RemoteCommand("sleep 1"))
        #expect(master.isServing)
        #expect(try files() == before)
        let started = try await look()
        #expect(started.placed == Self.pods && started.parked == [] && started.running == Self.pods)
    }

    @Test("of manifests in place, that of a pod which the kubelet holds back is relabelled, and no other")
    func backOff() async throws {
        let master = try await Master()
        defer { master.remove() }
        let tree = master.host.tree
        let manifests = "/etc/kubernetes/manifests/"
        for pod in Self.pods { try tree.write("\(manifests)\(pod).yaml", "metadata:\n  labels:\n    tier: a\n") }
        try FileManager.default.removeItem(atPath: master.root + "/proc/5001")
        try tree.program("sleep", ":")
        try await master.host.do(master.command(.start))
        let relabelled = try Self.pods.filter {
            try String(contentsOfFile: "\(master.root)\(manifests)\($0).yaml", encoding: .utf8)
                .contains("rollbook.io/restarted")
        }
        #expect(relabelled == ["kube-apiserver"])
    }

    @Test("a parked manifest is relabelled before the kubelet sees it, and only then")
    func etcdBackOff() async throws {
        let master = try await Master()
        defer { master.remove() }
        let (tree, path) = (master.host.tree, "/etc/kubernetes/manifests/etcd.yaml")
        func manifest() throws -> String { try String(contentsOfFile: master.root + path, encoding: .utf8) }
        try tree.write(path, "metadata:\n  labels:\n    tier: a\n" + manifest())
        try await master.host.do(master.etcd(Script.parkEtcd))
        // A slow kubelet, which notes the manifest that it saw first.
        try tree.program(
            "sleep",
            "[ -e @/seen ] || cp @\(path) @/seen; [ ! -e @/kubelet-restarts ] || systemctl kubelet"
        )
        try await master.host.do(master.etcd(Script.startEtcd))
        #expect(try manifest().contains("rollbook.io/restarted"))
        #expect(try manifest() == String(contentsOfFile: master.root + "/seen", encoding: .utf8))
    }

    @Test("pods of others that are called alike are neither waited for nor taken for the control plane")
    func othersPods() async throws {
        let master = try await Master()
        defer { master.remove() }
        let tree = master.host.tree
        try tree.process(6001, "kube-controller", ["/usr/bin/kube-controllers", "--controllers=node"])
        try tree.process(6002, "kube-apiserver", ["kube-apiserver", "--advertise-address=10.244.1.7"])
        // The API server of a cluster in pods has a network of its own.
        try tree.write("/proc/6002/ns/net", "")
        try tree.write("/proc/self/ns/net", "")
        try await master.host.do(master.command(.park))
        var paths = ClusterPaths()
        paths.kubernetes = master.root + "/etc/kubernetes"
        let fact = ControlPlanePods(paths: paths)
        #expect(try fact.parse(try await tree.run(fact.command)).running == [])
    }

    @Test("an API server that waits for watches or for a dead etcd is killed, others are not")
    func watched() async throws {
        let master = try await Master()
        defer { master.remove() }
        let tree = master.host.tree
        try tree.program(
            "sleep",
            """
            for i in 5002 5003; do /usr/bin/rm -rf @/proc/$i; done
            [ ! -e @/killed ] || /usr/bin/rm -rf @/proc/5001
            """
        )
        try await master.host.do(master.command(.park))
        #expect(try String(contentsOfFile: master.root + "/killed", encoding: .utf8) == "-KILL 5001\n")
    }

    @Test("a control plane that does not stop is said to, and is not waited for longer than 90 s")
    func doesNotStop() async throws {
        let master = try await Master()
        defer { master.remove() }
        try master.host.tree.program("sleep", ":")
        let failed = await #expect(throws: EtcdHostTree.Failed.self) {
            try await master.host.do(master.command(.park))
        }
        #expect(failed?.text.contains("kube-apiserver still runs 90 s after its manifest left") == true)
    }

    @Test(
        "restored data is for whom the old data was, closed to others, and undone all is as before",
        arguments: [EtcdHostTree.Form.manifest, .environment, .configuration]
    )
    func placed(form: EtcdHostTree.Form) async throws {
        let master = try await prepared(for: .place, form)
        defer { master.remove() }
        let host = master.host
        #expect(master.beside == ["etcd.restore-\(Self.run)"])
        try await host.do(master.command(.place))
        #expect(master.beside == [])
        let names = try host.listing()
        #expect(names.contains { $0.contains("/etcd/member/snap/db 600 65534 restored data") })
        #expect(names.contains { $0.contains("/etcd/member/wal 700 65534 ") })
        #expect(names.contains { $0.contains("/etcd.before-\(Self.run)/member/snap/db ") && $0.hasSuffix("old data") })
        try await host.do(master.command(.takeAway))
        #expect(try FileManager.default.contentsOfDirectory(atPath: host.data) == [])
        try await host.do(master.command(.putBack))
        #expect(try String(contentsOfFile: host.data + "/member/snap/db", encoding: .utf8) == "old data")
    }

    @Test(
        "a log in a directory of its own is placed there, with the data or not at all, and put back",
        arguments: [EtcdHostTree.Form.manifest, .environment, .configuration, .flags]
    )
    func ownLog(form: EtcdHostTree.Form) async throws {
        let master = try await Master(form, hasOwnLog: true)
        defer { master.remove() }
        let host = master.host
        try await host.do(master.command(.park))
        try await host.do(master.etcd(Script.parkEtcd))
        let before = try host.listing()
        try await master.makeData()
        #expect(master.beside == ["etcd-wal.restore-\(Self.run)", "etcd.restore-\(Self.run)"])
        try await host.do(master.etcd(Script.setEtcdDataAside, [Self.run]))
        #expect(try FileManager.default.contentsOfDirectory(atPath: host.log) == [])
        try await host.do(master.command(.place))
        let names = try host.listing()
        #expect(names.contains { $0.contains("lib/etcd-wal/0.wal 600 65534 new log") })
        #expect(names.contains { $0.contains("lib/etcd-wal.before-\(Self.run)/0.wal ") && $0.hasSuffix(" log") })
        #expect(names.contains { $0.contains("/etcd/member/snap/db 600 65534 restored data") })
        #expect(!names.contains { $0.contains("/etcd/member/wal") || $0.contains("restore-") })
        try await host.do(master.command(.place))
        #expect(try host.listing() == names)
        try await host.do(master.command(.takeAway))
        try await host.do(master.command(.putBack))
        #expect(try host.listing() == before)
    }

    @Test("a log that nobody set aside is not replaced")
    func foreignLog() async throws {
        let master = try await Master(hasOwnLog: true)
        defer { master.remove() }
        try await master.prepare(for: .place)
        try master.host.tree.write("/var/lib/etcd-wal/1.wal", "somebody's")
        let failed = await #expect(throws: EtcdHostTree.Failed.self) {
            try await master.host.do(master.command(.place))
        }
        #expect(failed?.text.contains("is not empty; it has to be set aside first") == true)
        #expect(!FileManager.default.fileExists(atPath: master.host.data + "/member"))
        #expect(FileManager.default.fileExists(atPath: master.host.log + "/1.wal"))
    }

    @Test("data that the run did not put there is neither replaced nor taken away")
    func foreignData() async throws {
        let master = try await prepared(for: .place)
        defer { master.remove() }
        let host = master.host
        try host.tree.write("/var/lib/etcd/member/snap/db", "somebody's")
        let before = try host.listing()
        let failed = await #expect(throws: EtcdHostTree.Failed.self) { try await host.do(master.command(.place)) }
        #expect(failed?.text.contains("exists; it has to be set aside first") == true)
        #expect(try host.listing() == before)
        try await host.do(master.command(.takeAway))
        #expect(try String(contentsOfFile: host.data + "/member/snap/db", encoding: .utf8) == "somebody's")
        await #expect(throws: EtcdHostTree.Failed.self) { try await host.do(master.command(.putBack)) }
        #expect(try String(contentsOfFile: host.data + "/member/snap/db", encoding: .utf8) == "somebody's")
    }

    @Test("while etcd runs nothing is placed, and nothing taken away")
    func runs() async throws {
        let master = try await prepared(for: .takeAway)
        defer { master.remove() }
        try await master.host.do(master.etcd(Script.startEtcd))
        let before = try master.host.listing()
        for action in [Action.place, .takeAway] {
            await #expect(throws: EtcdHostTree.Failed.self) { try await master.host.do(master.command(action)) }
        }
        #expect(try master.host.listing() == before)
    }

    @Test(
        "data is made beside the old while etcd runs; what did not arrive whole never gets its name, and nothing of it stays"
    )
    func beside() async throws {
        let master = try await Master(hasOwnLog: true)
        defer { master.remove() }
        let host = master.host
        let before = try host.listing()
        let bytes = try master.packed()
        let cut = try await master.send(Array(bytes.dropLast(7)))
        #expect(!cut.succeeded)
        #expect(try await master.send(bytes, attempt: 2).succeeded)
        let other = await #expect(throws: EtcdHostTree.Failed.self) {
            try await host.do(master.check(String(repeating: "0", count: 64), attempt: 2))
        }
        #expect(other?.text.contains("the database is not what was sent") == true)
        #expect(master.beside == ["etcd.restore-\(Self.run).part-2"])
        try await host.do(master.etcd(Script.prepareEtcdDataUndo, [Self.run]))
        #expect(try host.listing() == before)
        try await master.makeData()
        #expect(host.isRunning)
        try await host.do(master.etcd(Script.prepareEtcdDataUndo, [Self.run]))
        #expect(try host.listing() == before)
        let missing = await #expect(throws: EtcdHostTree.Failed.self) {
            try await host.do(master.etcd(Script.parkEtcd))
            try await host.do(master.etcd(Script.setEtcdDataAside, [Self.run]))
            try await host.do(master.command(.place))
        }
        #expect(missing?.text.contains("there is no prepared data") == true)
    }
}

@Suite("Counting keys")
struct KeyCountTests {
    @Test("of what etcdctl prints; a field that is zero is left out")
    func counts() throws {
        let some = try KeyCount(
            #"{"header":{"cluster_id":1,"revision":1000000991},"kvs":[{"key":"YQ=="}],"count":412}"#
        )
        #expect(some.keys == 412 && some.revision == 1_000_000_991)
        let none = try KeyCount(#"{"header":{"cluster_id":1,"revision":1}}"#)
        #expect(none.keys == 0 && none.revision == 1)
        for text in ["", "Error: context deadline exceeded", #"{"count":3}"#, #"{"header":{"revision":"#] {
            #expect(throws: (any Error).self) { try KeyCount(text) }
        }
    }
}
