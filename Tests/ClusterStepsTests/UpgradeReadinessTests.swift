import ClusterModel
import RemoteShell
import RunEngine
import TestSupport
import Testing

@testable import ClusterSteps

/// A cluster of 1.31 in order, in which each test plants something.
@Suite("Readiness for the whole way of an upgrade")
struct UpgradeReadinessTests {
    private let trial = EngineTrial(.sample(masters: 3, workers: 2), registry: .shipped)

    init() {
        PlanScene(runbook: "rolling-upgrade", cluster: trial.cluster).set(trial)
        setFlags([])
    }

    /// With `when`, only if the script has that argument.
    private func answer(_ script: StaticString, _ text: String, on only: String? = nil, when argument: String? = nil) {
        for name in trial.cluster.nodes.map(\.name.text) where only == nil || only == name {
            let others = trial.hosts[name].responder
            trial.hosts[name].answers = trial.hosts[name].answers.filter { $0.key.script != "\(script)" }
            trial.hosts[name].responder = { host, asked, arguments in
                guard asked == "\(script)", argument.map(arguments.contains) ?? true else {
                    return others?(&host, asked, arguments)
                }
                return CommandResult(text: text)
            }
        }
    }

    private func setFlags(_ flags: [String]) {
        let command = (["kube-apiserver"] + flags).map { "\"\($0)\"" }.joined(separator: ", ")
        let manifest = "spec: { containers: [{ image: \"k/kube-apiserver:v1.31.14\", command: [\(command)] }] }"
        answer(Script.nodeSettings, FileTexts.packed(["/etc/kubernetes/manifests/kube-apiserver.yaml": manifest]))
    }

    private func judged(
        to hops: String...,
        with more: [String: JSONValue] = [:],
        without: [String] = []
    ) async throws -> (findings: [String], remarks: String) {
        let route: [String: JSONValue] = [
            "version": .string(hops[0]), "then": .array(hops.dropFirst().map { .string($0) }),
        ]
        let call = StepCall(
            kind: CompatibleGate.kind,
            parameters: route.merging(more) { $1 },
            location: SourceLocation(file: "test", line: 1, column: 1)
        )
        let plan = try await trial.plan(.toy([.toy(on: "controller", require: [call], [])]), without: without)
        #expect(trial.hosts.sentOnlyReads)
        let gates = plan.stages[0].require
        return (gates.compactMap(\.closed?.description), gates.flatMap(\.remarks).asText)
    }

    @Test("a cluster in order has no finding, and is told that no program has judged it yet")
    func inOrder() async throws {
        let (findings, remarks) = try await judged(to: "1.32.13", "1.33.4", "1.34.3")
        #expect(findings == [])
        #expect(
            remarks.contains("upgrade-rehearsal --version 1.34.3") && remarks.contains("1.32.13, 1.33.4, 1.34.3")
        )
    }

    @Test("a removed flag counts from its release on, and all findings come at once, each with its next step")
    func removed() async throws {
        setFlags(["--cloud-provider=external", "--feature-gates=KMSv2=true,InPlacePodVerticalScaling=true"])
        answer(
            Script.kubeletFlags,
            Fixtures.answer(KubeletFlags.name, "lab-obstacles").text.replacing("\ncloud-config\n", with: "\n"),
            on: "worker2"
        )
        #expect(try await judged(to: "1.31.15").findings == [])
        #expect(try await judged(to: "1.32.13").findings.count == 1)
        let all = try await judged(to: "1.32.13", "1.33.4", "1.34.3").findings
        try #require(all.count == 4, "\(all)")
        #expect(all[0].contains("worker2: the kubelet of 1.34") && all[0].hasSuffix("20-cloud.conf"))
        #expect(all[1].contains("agent.yaml") && all[2].contains("apiServer.remove") && all[3].contains("[KMSv2]"))
    }

    @Test("an ignored finding is a remark, and so is a name that no finding has")
    func ignored() async throws {
        setFlags(["--feature-gates=KMSv2=true"])
        let (findings, remarks) = try await judged(
            to: "1.32.13",
            with: ["ignore": .array([.string("KMSv2"), .string("typo")])]
        )
        #expect(findings == [] && remarks.contains("ignored: kube-apiserver") && remarks.contains("ignore names typo"))
    }

    @Test("programs that are on the hosts refuse what no rule knows")
    func programs() async throws {
        setFlags(["--audit-log-maxage=3", "--newly-gone=1"])
        answer(Script.programObjections, "[asked]\nyes\n[objections]\n[end]\n")
        answer(
            Script.programObjections,
            "[asked]\nyes\n[objections]\n1 Error: unknown flag: --newly-gone\n[end]\n",
            when: "kube-apiserver"
        )
        answer(Script.kubeletFlags, "[flags]\nodd /etc/default/kubelet\n[unknown]\nodd\n[dependent]\n[end]\n")
        let (findings, remarks) = try await judged(to: "1.32.13")
        try #require(findings.count == 2, "\(findings)")
        #expect(
            findings[0].contains(
                "master1, master2, master3 and 2 more: the kubelet of 1.32.13 does not start with --odd"
            )
        )
        #expect(findings[1].contains("--newly-gone: unknown flag") && !remarks.contains("upgrade-rehearsal"))
    }

    @Test(
        "cgroup v1 needs both the kubelet's setting and kubeadm's check ignored; kubeadm's own flag is kubeadm's business"
    )
    func cgroups() async throws {
        let system = Fixtures.answer(OperatingSystem.name, "debian-12-worker").text
            .replacing(/\[cgroup\]\n.*/, with: "[cgroup]\ntmpfs").replacing(/failCgroupV1.*/, with: "")
        answer(Script.operatingSystem, system)
        let skipping = ["ignorePreflightErrors": JSONValue.array([.string("SystemVerification")])]
        #expect(try await judged(to: "1.34.3").findings == [])
        let findings = try await judged(to: "1.35.0", with: skipping).findings
        #expect(findings.count == 1 && findings.asText.contains("refuses cgroup v1"), "\(findings)")
        answer(Script.configMapText, "failCgroupV1: false\nend\n", when: "kubelet-config")
        #expect(try await judged(to: "1.35.0").findings.count == 1)
        #expect(try await judged(to: "1.35.0", with: skipping).findings == [])
    }

    @Test("alpha objects and a silent webhook refuse; a deprecated request and a denial are remarks")
    func cluster() async throws {
        answer(Script.alphaObjects, Fixtures.answer(AlphaObjects.name, "lab-obstacles").text)
        answer(Script.deprecatedRequests, Fixtures.answer(DeprecatedRequests.name, "lab-obstacles").text)
        let denial = "failed\tdeployment/coredns\tadmission webhook \"strict\" denied the request\n"
        answer(Script.ownWrites, denial + Fixtures.answer(OwnWrites.name, "lab-obstacles").text)
        let (findings, remarks) = try await judged(to: "1.32.13")
        try #require(findings.count == 2, "\(findings)")
        #expect(findings[0].contains("[roles.policy.example]"))
        #expect(findings[1].contains("kubectl get leasecandidates.v1alpha1.coordination.k8s.io"))
        #expect(remarks.contains("flowschemas of flowcontrol") && remarks.contains("the webhook strict denies"))
    }

    @Test(
        "a node that is left out must stay within the skew policy to the end; a release without rules is said to be one"
    )
    func farAhead() async throws {
        let near = try await judged(to: "1.32.13", "1.33.4", "1.34.3", without: ["worker2"])
        #expect(near.findings == [])
        let far = try await judged(to: "1.32.13", "1.39.0", without: ["worker2"])
        #expect(far.findings.contains { $0.contains("worker2 is not in the plan") })
        #expect(far.findings.contains { $0.contains("1.38 refuses containerd 1.") }, "\(far.findings)")
        #expect(far.remarks.contains("no rules for 1.39") && far.remarks.contains("rules for 1.38 are from a draft"))
    }

    @Test("a node that cannot be looked at is said to be unjudged")
    func unseen() async throws {
        trial.hosts["worker1"].isUp = false
        #expect(try await judged(to: "1.32.13").remarks.contains("not checked on worker1: the kubelet's flags"))
    }

    @Test("a minor stands for its newest patch, and each plan leads to the next")
    func route() async throws {
        for (minor, patches) in [32: "1.32.9-1.1\n1.32.13-1.1", 33: "1.33.4-1.1", 34: "1.34.3-1.1"] {
            let address = "https://pkgs.k8s.io/core:/stable:/v1.\(minor)/deb/"
            answer(Script.repositoryOffer, "[versions]\n\(patches)\n[absent]\n[end]\n", when: address)
        }
        var trial = trial
        trial.library = ShippedRunbookCase.library
        func plan(_ name: String, _ version: String) async throws -> (Plan, NextMinor?) {
            let runbook = try #require(trial.library[name])
            let inputs = ["version": version, "ignore": "a,b"]
            let plan = try await trial.plan(runbook, inputs: inputs, views: ShippedWorld.views)
            return (plan, NextMinor(after: plan, of: runbook))
        }
        let (first, next) = try await plan("rolling-upgrade", "1.34")
        #expect(first.inputs["version"] == "1.32.13" && first.inputs["then"] == "1.33.4,1.34.3")
        #expect(next?.inputs == ["version": "1.33.4", "then": "1.34.3", "ignore": "a,b"])
        #expect(try await plan("rolling-upgrade", "1.32").1 == nil)
        #expect(try await plan("upgrade-rehearsal", "1.34").1 == nil)
        let unknown = await #expect(throws: OperatorMessage.self) { try await plan("rolling-upgrade", "1.35") }
        #expect(unknown?.event.contains("the newest patch of 1.35 is not known") == true)
    }
}
