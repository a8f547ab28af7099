import ClusterModel
import Foundation
import RemoteShell
import TestSupport
import Testing

@testable import ClusterSteps

@Suite("The drain of an API server before a restart, in a real shell")
struct APIServerDrainShellTests {
    private let tree: HostTree
    private let manifests = "/etc/kubernetes/manifests"

    init() throws {
        tree = try HostTree(KubernetesHealthTests.worker)
        try manifest("etcd", "--data-dir=/data", "--advertise-client-urls=https://10.0.0.2:2379")
        try apiServer()
        try tree.process(100, "kube-apiserver", ["kube-apiserver"])
        try tree.process(101, "etcd", ["etcd", "--data-dir=/data"])
        try tree.write("/proc/100/fd/0", "")
        try FileManager.default.createSymbolicLink(
            atPath: tree.root + "/proc/100/fd/3",
            withDestinationPath: "socket:[7]"
        )
        try tree.write("/proc/net/tcp", "0: 0:0016 0:0 0A 0 0 0 0 0 6\n")
        try tree.write("/proc/net/tcp6", "0: 0:192B 0:0 0A 0 0 0 0 0 7\n")
        try tree.write("/slice", "10.0.0.1\n10.0.0.2\n")
        try tree.write("/events", "")
        try tree.program("systemctl", "[ ! -e @/no-kubelet ]")
        try tree.program("kill", #"echo "$*" >>@/events; : >@/proc/net/tcp6"#)
        try tree.program(
            "kubectl",
            """
            case $* in
            *' get '*) cat @/slice ;;
            *'"/endpoints/1"'*) echo removed >>@/events; rm @/repaired 2>/dev/null || sed -i 2d @/slice ;;
            esac
            """
        )
        try tree.program(
            "sleep",
            """
            replace() {
                [ -d @/proc/$2 ] && grep -q rollbook.io/restarted @\(manifests)/$1.yaml || return 0
                mv @/proc/$2 @/proc/2$2
                echo "new $1" >>@/events
            }
            replace etcd 101
            replace kube-apiserver 100
            """
        )
    }

    private func manifest(_ name: String, _ flags: String...) throws {
        let head = "metadata:\n  labels:\n    component: \(name)\nspec:\n  containers:\n  - command:\n"
        try tree.write("\(manifests)/\(name).yaml", head + ([name] + flags).map { "    - \($0)\n" }.joined())
    }

    private func apiServer(etcd: String = "https://127.0.0.1:2379", more: String = "") throws {
        try manifest("kube-apiserver", "--advertise-address=10.0.0.2", "--etcd-servers=\(etcd)\(more)")
    }

    private func events(ofRestarting component: String, warning: String? = nil) async throws -> String {
        defer { tree.remove() }
        let answer = try await tree.run(StaticPodRestart.command(component, in: tree.root + "/etc/kubernetes"))
        #expect(answer.exitCode == 0, "\(answer)")
        let warnings = answer.errorOutput.text.lines.filter { $0.hasPrefix("step warning: ") }
        #expect(warnings.map { $0.contains(warning ?? "") } == (warning == nil ? [] : [true]), "\(answer)")
        return try String(contentsOfFile: tree.root + "/events", encoding: .utf8).split(separator: "\n").joined(
            separator: ", "
        )
    }

    @Test("it leaves the Service before its signal, and again if another API server has put it back")
    func drained() async throws {
        try tree.write("/repaired", "")
        #expect(try await events(ofRestarting: "kube-apiserver") == "removed, removed, -TERM 100, new kube-apiserver")
    }

    @Test("one failed request does not end the drain", arguments: 1...3)
    func failsOnce(request: Int) async throws {
        try tree.program(
            "kubectl",
            """
            case $* in
            *' get '*) echo >>@/requests; [ "$(wc -l <@/requests)" != \(request) ] && cat @/slice ;;
            *'"/endpoints/1"'*) echo removed >>@/events; sed -i 2d @/slice ;;
            esac
            """
        )
        #expect(try await events(ofRestarting: "kube-apiserver") == "removed, -TERM 100, new kube-apiserver")
    }

    @Test("if it is never seen to leave the Service, it still stops before its only etcd, with a warning")
    func staysInService() async throws {
        try tree.program("kubectl", "case $* in *' get '*) cat @/slice ;; esac")
        let events = try await events(ofRestarting: "etcd", warning: "was not seen to leave its EndpointSlice")
        #expect(events == "-TERM 100, new etcd, new kube-apiserver")
    }

    @Test("it gets no second signal if the kubelet has closed its port during the drain")
    func closedMeanwhile() async throws {
        try tree.program("kubectl", "case $* in *' get '*) cat @/slice ;; *) : >@/proc/net/tcp6 ;; esac")
        let events = try await events(ofRestarting: "kube-apiserver", warning: "was not seen to leave")
        #expect(events == "new kube-apiserver")
    }

    @Test("if it ends during the drain, its process id gets no signal, and there is a warning")
    func endedMeanwhile() async throws {
        defer { tree.remove() }
        try tree.program("kubectl", "case $* in *' get '*) cat @/slice ;; *) rm -rf @/proc/100 ;; esac")
        let library = try #require("\(Script.staticPodRestart)".components(separatedBy: "\nkubernetes=$1\n").first)
        let script = library + "\nkubernetes=$1; drain_api_server"
        let path = try file(script.replacing("/proc/", with: tree.root + "/proc/"))
        let answer = try await tree.run(RemoteCommand(#"exec sh "$@""#, [path, tree.root + "/etc/kubernetes"]))
        #expect(answer.exitCode == 0 && answer.errorOutput.text.contains("was not seen to leave"), "\(answer)")
        #expect(try String(contentsOfFile: tree.root + "/events", encoding: .utf8) == "")
    }

    @Test("the only API server gets no signal, even if it stops answering")
    func aloneAndSilent() async throws {
        try tree.program("kubectl", "[ ! -e @/answered ] && : >@/answered && echo 10.0.0.2")
        #expect(try await events(ofRestarting: "kube-apiserver") == "new kube-apiserver")
    }

    @Test("it stops before its only etcd, and starts after it")
    func withEtcd() async throws {
        #expect(try await events(ofRestarting: "etcd") == "removed, -TERM 100, new etcd, new kube-apiserver")
    }

    @Test("it keeps serving if it has other members of etcd")
    func otherMembers() async throws {
        try apiServer(etcd: "https://10.0.0.1:2379,https://10.0.0.2:2379")
        #expect(try await events(ofRestarting: "etcd") == "new etcd")
    }

    @Test("it gets the pod's grace period at any indentation, also if a probe has one too")
    func gracePeriod() async throws {
        defer { tree.remove() }
        try apiServer(more: "\n        terminationGracePeriodSeconds: 20\n    terminationGracePeriodSeconds: 135")
        let library = try #require("\(Script.staticPodRestart)".components(separatedBy: "\nkubernetes=$1\n").first)
        let script = library + "\n" + #"within() { echo "$1 s: $2"; }; kubernetes=$1; drain_api_server"#
        let path = try file(script.replacing("/proc/", with: tree.root + "/proc/"))
        let answer = try await tree.run(RemoteCommand(#"exec sh "$@""#, [path, tree.root + "/etc/kubernetes"]))
        #expect(answer.output.text.hasPrefix("135 s: refuses_connections\n"), "\(answer)")
    }

    @Test("it is not drained if its manifest cannot get the label")
    func withoutLabels() async throws {
        defer { tree.remove() }
        let text = try String(contentsOfFile: "\(tree.root)\(manifests)/kube-apiserver.yaml", encoding: .utf8)
        try tree.write("\(manifests)/kube-apiserver.yaml", text.replacing("labels:\n   ", with: "annotations:\n   "))
        let answer = try await tree.run(StaticPodRestart.command("kube-apiserver", in: tree.root + "/etc/kubernetes"))
        #expect(answer.exitCode == 1 && answer.errorOutput.text.contains("has no labels"), "\(answer)")
        #expect(try String(contentsOfFile: tree.root + "/events", encoding: .utf8) == "")
    }

    @Test(
        "in an upgrade, a kubelet is restarted if the old API server has ended and no new one starts",
        arguments: [false, true]
    )
    func noSuccessor(isReplaced: Bool) async throws {
        defer { tree.remove() }
        let library = "\(Script.kubeadmRestarts)\nkubernetes=$1\n"
        let script = """
            \(library)
            within() { shift; "$@"; }
            may_restart_kubelet() { :; }
            reconnect_kubelet() { :; }
            restart_kubelet() { :; }
            kubeadm_process=101 old_api_server=' 100 ' old_pods=
            \(isReplaced ? "mv /proc/100 /proc/200" : "rm -r /proc/100")
            after_api_server
            """
        let path = try file(script.replacing("/proc/", with: tree.root + "/proc/"))
        let answer = try await tree.run(RemoteCommand(#"exec sh "$@""#, [path, tree.root + "/etc/kubernetes"]))
        #expect(
            answer.exitCode == 0 && answer.output.text.contains("restarting the kubelet") != isReplaced,
            "\(answer)"
        )
    }

    @Test("what an earlier attempt has announced does not count", arguments: [false, true])
    func earlierAttempt(isAnnouncedAgain: Bool) async throws {
        defer { tree.remove() }
        let library = "\(Script.kubeadmRestarts)\nkubernetes=$1\n"
        let script = """
            \(library)
            log=$2 kubeadm_process=$$
            announcement etcd >"$log"
            tail() { if [ "$1" = -c ]; then command tail "$@"; fi; }
            follow_announcements() {
                announcement \(isAnnouncedAgain ? "etcd" : "kube-apiserver") >>"$log"
                if has_reached etcd; then echo reached; else echo ahead; fi
            }
            drain_for_kubeadm
            """
        let arguments = [try file(script), tree.root + "/etc/kubernetes", tree.root + "/kubeadm.log"]
        let answer = try await tree.run(RemoteCommand(#"exec sh "$@""#, arguments))
        #expect(answer.output.text == (isAnnouncedAgain ? "reached\n" : "ahead\n"), "\(answer)")
    }

    @Test("kubeadm is paused for the drain, unless it has begun to move the manifest", arguments: [false, true])
    func besideKubeadm(isLate: Bool) async throws {
        defer { tree.remove() }
        try tree.write("/proc/51/status", "PPid:\t50\n")
        if !isLate { try tree.write("/tmp/kubeadm-upgraded-manifests1/kube-apiserver.yaml", "") }
        try tree.program("setsid", ":")
        try tree.program("kill", #"echo "$*" >>@/events; [ "$1" != -TERM ] || rm -r @/proc/100"#)
        try tree.program("tail", #"echo '[upgrade/staticpods] Preparing for "kube-apiserver" upgrade'"#)
        let library = "\(Script.kubeadmRestarts)\nkubernetes=$1\n"
        let script =
            library.replacing("/proc/", with: tree.root + "/proc/")
            + "kubeadm_tmp=$2 kubeadm_process=50; drain_for_kubeadm"
        let answer = try await tree.run(
            RemoteCommand(#"exec sh "$@""#, [try file(script), tree.root + "/etc/kubernetes", tree.root + "/tmp"])
        )
        let events = try String(contentsOfFile: tree.root + "/events", encoding: .utf8)
        #expect(events == "-STOP 50 51\n" + (isLate ? "" : "removed\n-TERM 100\n") + "-CONT 50 51\n", "\(answer)")
        #expect(answer.errorOutput.text.contains("because kubeadm was paused too late") == isLate, "\(answer)")
    }

    @Test(
        "the old etcd ends only if a new kubelet is healthy and has started an API server",
        arguments: [(true, true), (true, false), (false, true)]
    )
    func besideNewKubelet(startsPods: Bool, isHealthy: Bool) async throws {
        defer { tree.remove() }
        try tree.program("kill", #"echo "$*" >>@/events; : >@/proc/net/tcp6; [ "$3" != 101 ] || rm -r @/proc/101"#)
        let library = try #require("\(Script.upgradeKubelet)".components(separatedBy: "version=$1; least=").first)
        let restart = startsPods ? "mv /proc/100 /proc/200" : ":"
        let script =
            library + #"within() { shift; "$@"; }; kubernetes=$1; "#
            + "drain_for_kubelet; \(restart); end_pods_of_old_kubelet \(isHealthy)"
        let path = try file(script.replacing("/proc/", with: tree.root + "/proc/"))
        let answer = try await tree.run(RemoteCommand(#"exec sh "$@""#, [path, tree.root + "/etc/kubernetes"]))
        let events = try String(contentsOfFile: tree.root + "/events", encoding: .utf8)
        #expect(events.hasPrefix("removed\n-TERM 100\n") && !events.contains("200"), "\(answer)")
        #expect(events.contains("TERM 101") == (startsPods && isHealthy), "\(events)")
    }

    private func file(_ script: String) throws -> String {
        try Data(script.utf8).write(to: URL(filePath: tree.root + "/script"))
        return tree.root + "/script"
    }

    enum Obstacle: CaseIterable { case alone, notInService, noAnswer, noKubelet, hook, ownEndpoints }

    @Test("the stop is left to the kubelet where a drain does not fit", arguments: Obstacle.allCases)
    func leftToKubelet(obstacle: Obstacle) async throws {
        switch obstacle {
        case .alone: try tree.write("/slice", "10.0.0.2\n")
        case .notInService: try tree.write("/slice", "10.0.0.1\n10.0.0.21\n")
        case .noAnswer: try tree.program("kubectl", "exit 1")
        case .noKubelet: try tree.write("/no-kubelet", "")
        case .ownEndpoints: try apiServer(more: "\n    - --endpoint-reconciler-type=none")
        case .hook: try apiServer(more: "\n    lifecycle: { preStop: { sleep: { seconds: 9 } } }")
        }
        let warning = obstacle == .noAnswer ? "was not drained, because kubectl could not read" : nil
        #expect(try await events(ofRestarting: "kube-apiserver", warning: warning) == "new kube-apiserver")
    }
}
