import Foundation
import RemoteShell
import Testing

@testable import ClusterSteps

@Suite("The timer of kubeadm's pause, with real processes and signals")
struct KubeadmPauseShellTests {
    /// The state of a paused kubeadm once the timer of a drain has had its time: `T` is stopped.
    private func stateAfterTimer(drain: String, afterwards: String) async throws -> String {
        let tree = try HostTree(KubernetesHealthTests.worker)
        defer { tree.remove() }
        // The timer's sleep ends when the test says so.
        try tree.program(
            "sleep",
            """
            [ "$1" = 180 ] || exec /bin/sleep "$1"
            echo "$PPID" >@/timer
            for _ in $(seq 600); do [ -d @/bin ] && [ ! -e @/expired ] || break; /bin/sleep 0.1; done
            """
        )
        let script = """
            \(Script.kubeadmRestarts)
            folder=$1
            /bin/sleep 120 >/dev/null 2>&1 &
            kubeadm_process=$!
            trap 'kill -KILL "$kubeadm_process"' EXIT
            state() { awk '$1 == "State:" { print $2 }' "/proc/$kubeadm_process/status"; }
            is_stopped() { [ "$(state)" = T ]; }
            has_timer_ended() { ! grep -qs sleep "/proc/$(cat "$folder/timer")/cmdline"; }
            is_unmoved() { :; }
            processes() { :; }
            pod_uids() { :; }
            listening_api_servers() { :; }
            drain_api_server() { within 30 test -s "$folder/timer"; \(drain); }
            (drain_before kube-apiserver) >&2
            \(afterwards)
            within 30 is_stopped || fail 'kubeadm was not paused'
            : >"$folder/expired"
            within 30 has_timer_ended || fail 'the timer did not end'
            state
            """
        try Data(script.utf8).write(to: URL(filePath: tree.root + "/script"))
        let answer = try await tree.run(RemoteCommand(#"exec sh "$@""#, [tree.root + "/script", tree.root]))
        try #require(answer.exitCode == 0, "\(answer)")
        return answer.output.text.trimmingCharacters(in: .newlines)
    }

    @Test("kubeadm continues if the script dies during the drain")
    func scriptDies() async throws {
        let state = try await stateAfterTimer(drain: "exit 9", afterwards: ":")
        #expect(["R", "S"].contains(state))
    }

    @Test("the timer of a finished drain does not end the next pause")
    func nextPause() async throws {
        #expect(try await stateAfterTimer(drain: ":", afterwards: #"kill -STOP "$kubeadm_process""#) == "T")
    }
}
