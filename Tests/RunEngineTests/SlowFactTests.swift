import ClusterModel
import RemoteShell
import TestSupport
import Testing

@testable import RunEngine

private struct UnitFact: Fact {
    static let name = "test.unit"
    var command: RemoteCommand { RemoteCommand("systemctl show") }
    func parse(_ answer: ProbeBatch.Answer) throws -> Bool { answer.text == "loaded" }
}

/// A host whose first probe ends, and whose second one prints nothing until the idle timeout.
private struct StallingHost: HostConnections, ExecTransport {
    let host: HostName

    func connection(to host: Host) async throws(TransportError) -> any HostConnection {
        FramedConnection(self, become: .no, timeoutFactor: 3, makeNonce: { "n" })
    }

    func exec(_ request: ExecRequest) async throws(TransportError) -> ChannelEnd {
        let nonce = request.commandLine.firstMatch(of: /set -- \\0047([0-9a-f]{32})/)?.1 ?? ""
        let marks = ["0 BEGIN", "0 rc=0 END", "1 BEGIN"].map { "\nRBP1 \(nonce) \($0)\n" }
        let printed = Array(("\nRB1 n BEGIN\n" + marks.joined()).utf8)
        try? request.output.write(unsafe printed.span.bytes)
        let seconds = request.idleLimit?.components.seconds ?? 0
        throw TransportError(.idle, host: host, "no output for \(seconds) s", commandMayHaveStarted: true)
    }

    func drop(_ host: HostName) async {}
    func close() async {}
}

@Suite("Facts of a slow host")
struct SlowFactTests {
    private func failure(on host: HostName, _ cache: FactCache, _ cluster: Cluster) async -> OperatorMessage? {
        guard case .couldNotLook(let why) = await cache.reader(of: cluster).look(at: UnitFact(), on: host) else {
            return nil
        }
        return why
    }

    @Test("a program that ran into its timeout is named, and its silence is not taken for an answer")
    func slowProgram() async throws {
        let trial = EngineTrial(.sample())
        trial.hosts["worker1"].answers[UnitFact().command] =
            CommandResult(text: "", errorText: "timeout after 10 s: systemctl show\n")
        let cache = FactCache(cluster: trial.cluster, connections: trial.hosts, parallel: 1)
        let worker = try #require(HostName("worker1"))
        let why = try #require(await failure(on: worker, cache, trial.cluster))
        #expect(why.code == .deadline && why.event == "the host is slow: `systemctl show` did not end within 10 s")
        #expect(why.next?.contains("ssh.timeoutFactor") == true)
    }

    @Test("a host that stalls is not unreachable, and the message names the fact that it was reading")
    func stalls() async throws {
        let (cluster, worker) = (Cluster.sample(), try #require(HostName("worker1")))
        let cache = FactCache(cluster: cluster, connections: StallingHost(host: worker), parallel: 1)
        await cache.prefetch([FactRequest(HostIdentity(), on: worker), FactRequest(UnitFact(), on: worker)])
        let why = try #require(await failure(on: worker, cache, cluster))
        #expect(why.event == "the host answers over SSH, but is slow: no output for 180 s, while it read test.unit")
        #expect(why.code == .deadline && why.state == "Nothing was changed")
    }
}
