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
        answer(Script.configMapText, ConfigMapText.answer("failCgroupV1: false"), when: "kubelet-config")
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

    @Test("a removed feature gate is found in a drop-in of the kubelet, unless a later one takes it out")
    func dropIn() async throws {
        func give(_ values: String...) {
            let files = values.enumerated().map { number, value in
                let text = "featureGates:\n  UserNamespacesPodSecurityStandards: \(value)\n"
                return FileTexts.packed(["/etc/kubernetes/kubelet.conf.d/5\(number).conf": text]).dropFirst(4)
            }
            let text = "[flags]\n[unknown]\n[dependent]\n[configurations]\n\(files.joined())[end]\n"
            answer(Script.kubeletFlags, text, on: "worker1")
        }
        let ignoring = ["ignore": JSONValue.array([.string("cgroup")])]
        give("true")
        let findings = try await judged(to: "1.34.3", "1.35.5", with: ignoring).findings
        try #require(findings.count == 1, "\(findings)")
        #expect(findings[0].contains("[UserNamespacesPodSecurityStandards]") && findings[0].hasSuffix("50.conf"))
        give("true", "null")
        #expect(try await judged(to: "1.34.3", "1.35.5", with: ignoring).findings == [])
    }

    @Test("an old kernel stops only 1.33; CRI-O gets a warning; a binary outside of the packages is refused")
    func hosts() async throws {
        answer(Script.operatingSystem, Fixtures.answer(OperatingSystem.name, "rhel-8-kernel").text, on: "worker1")
        let runtime = Fixtures.answer(ContainerRuntime.name, "crio-without-crictl").text
        answer(Script.containerRuntime, runtime.replacing("[crio]\n", with: "[crio]\ncrio version 1.31.5\n"))
        let (findings, remarks) = try await judged(to: "1.32.13")
        #expect(findings == [] && remarks.contains("install CRI-O 1.32"))
        #expect(try await judged(to: "1.32.13", "1.33.4").findings.asText.contains("[kernel]"))
        answer(Script.kubeletFlags, "[flags]\n[unknown]\n[dependent]\n[unpackaged]\n/usr/local/bin/kubelet\n[end]\n")
        #expect(try await judged(to: "1.32.13").findings.asText.contains("runs /usr/local/bin/kubelet"))
    }

    @Test("a worker's own mirror is asked for each minor, and what its lists offer is never refused")
    func repositories() async throws {
        func give(offered: String) {
            let entry = "/k.list http://nexus/repository/kubernetes-v1.31/ 31 - - -"
            let text = "[manager]\napt-get\n[entries]\n\(entry)\n[offered]\n\(offered)\n[end]\n"
            answer(Script.kubernetesRepository, text, on: "worker2")
        }
        give(offered: "1.31.14-1.1")
        let unreadable = Fixtures.answer(RepositoryOffer.name, "unreadable").text
        answer(Script.repositoryOffer, unreadable, on: "worker2", when: "33")
        let findings = try await judged(to: "1.32.13", "1.33.4").findings
        try #require(findings.count == 1, "\(findings)")
        #expect(findings[0].contains("kubernetes-v1.33/ cannot be read") && !findings[0].contains("secret"))
        for name in ["package-repository", "1.33.4"] {
            let ignoring = ["ignore": JSONValue.array([.string(name)])]
            #expect(try await judged(to: "1.32.13", "1.33.4", with: ignoring).findings == [])
        }
        give(offered: "1.33.4-1.1")
        #expect(try await judged(to: "1.32.13", "1.33.4").findings == [])
    }

    /// The registry lacks the images whose names contain the text.
    private func hideImages(_ text: String) {
        for name in trial.cluster.nodes.map(\.name.text) {
            let others = trial.hosts[name].responder
            trial.hosts[name].responder = { host, script, arguments in
                guard script == "\(Script.missingImages)" else { return others?(&host, script, arguments) }
                return CommandResult(text: "[missing]\n\(arguments.filter { $0.contains(text) }.asText)[end]\n")
            }
        }
    }

    @Test(
        "the images of a later minor are looked for, and those of a removed add-on only while kubeadm pulls them",
        arguments: [("kube-proxy:v1.34.3", "kube-proxy"), ("coredns:v1.12.1", "coredns")]
    )
    func images(image: String, addOn: String) async throws {
        let list = Fixtures.answer(KubeadmImageList.name, "debian-12-worker").text
        answer(Script.kubeadmImageList, list, when: FetchedPrograms.path(of: "kubeadm", KubernetesVersion(1, 34, 3)))
        hideImages(image)
        let findings = try await judged(to: "1.32.13", "1.33.4", "1.34.3").findings
        try #require(findings.count == 1, "\(findings)")
        #expect(findings[0].contains("\(image) [missing-image]"))
        let objects = SimulatedAddOns.objects(live: "v1.31.14").lines
        answer(Script.addOnObjects, objects.filter { !($0.hasPrefix("live") && $0.contains(addOn)) }.asText)
        let pulled = try await judged(to: "1.32.13", "1.33.4", "1.34.3").findings
        #expect(pulled.count == 1 && pulled.asText.contains("--ignore-preflight-errors ImagePull"), "\(pulled)")
        let unchecked = ["ignorePreflightErrors": JSONValue.array([.string("ImagePull")])]
        #expect(try await judged(to: "1.32.13", "1.33.4", "1.34.3", with: unchecked).findings == [])
    }

    @Test("an add-on with a repository of its own needs its new image there", arguments: AddOn.Name.allCases)
    func mirroredAddOn(name: AddOn.Name) async throws {
        let list = Fixtures.answer(KubeadmImageList.name, "debian-12-worker").text
        answer(Script.kubeadmImageList, list, when: FetchedPrograms.path(of: "kubeadm", KubernetesVersion(1, 34, 3)))
        let objects = SimulatedAddOns.objects(live: "v1.31.14").lines.map { row in
            row.hasPrefix("live") && row.contains(name.rawValue)
                ? row.replacing(/"image":"[^\/"]*/, with: #""image":"mirror"#) : row
        }
        answer(Script.addOnObjects, objects.asText)
        hideImages("mirror/")
        let findings = try await judged(to: "1.32.13", "1.33.4", "1.34.3").findings
        #expect(
            !findings.isEmpty && findings.allSatisfy { $0.contains("mirror/") && $0.contains(name.rawValue) },
            "\(findings)"
        )
    }

    private func setEtcd(_ tag: String, broughtBy kubeadm: String, as brought: String?) throws {
        let manifest = "spec: { containers: [{ image: \"k/etcd:\(tag)\", command: [etcd] }] }"
        answer(Script.nodeSettings, FileTexts.packed(["/etc/kubernetes/manifests/etcd.yaml": manifest]))
        let list = "[images]\n\(brought.map { "k/etcd:\($0)\n" } ?? "")[end]\n"
        let program = FetchedPrograms.path(of: "kubeadm", try #require(KubernetesVersion(kubeadm)))
        answer(Script.kubeadmImageList, list, when: program)
    }

    @Test(
        "the downloaded kubeadm says which etcd it brings, and a minor version that the plan has not prepared stops the run",
        arguments: [
            ("3.7.1-0", "1.39.0", "3.7.4-0", nil), ("3.7.1-0", "1.39.0", "3.8.0-0", "etcd-release"),
            ("3.6.14-0", "1.39.0", "3.8.0-0", "etcd-skips-minor"), ("3.6.14-0", "1.37.0", "3.7.0-0", nil),
            ("3.6.14-0", "1.36.9", "3.7.0-0", "etcd-release"), ("3.7.1-0", "1.36.3", "3.6.8-0", nil),
        ] as [(String, String, String, String?)]
    )
    func etcdOfKubeadm(members: String, kubeadm: String, brought: String, finding: String?) async throws {
        try setEtcd(members, broughtBy: kubeadm, as: brought)
        let names = try await judged(to: kubeadm).findings.compactMap {
            $0.firstMatch(of: /\[(etcd-[a-z-]+)\]/).map { String($0.1) }
        }
        #expect(names == [finding].compactMap(\.self))
    }

    @Test("the --ignore that the refusal of an unknown etcd names lets the plan pass")
    func ignoredEtcd() async throws {
        try setEtcd("3.7.1-0", broughtBy: "1.39.0", as: "3.8.0-0")
        let refusal = try await judged(to: "1.39.0").findings.asText
        let name = try #require(refusal.firstMatch(of: /with etcd-upgrade, and add --ignore ([a-z-]+)/)).1
        let findings = try await judged(to: "1.39.0", with: ["ignore": .array([.string(String(name))])]).findings
        #expect(!findings.asText.contains("etcd 3.8"))
    }

    @Test("before the download, an unknown version is not taken for the last known one")
    func unknownEtcd() async throws {
        try setEtcd("3.7.1-0", broughtBy: "1.39.0", as: nil)
        #expect(try await judged(to: "1.39.0").remarks.contains("does not know the etcd of 1.39"))
        #expect(EtcdRelease.brought(by: KubernetesVersion(1, 38, 0)) == nil)
        var afterwards = Readiness(for: KubernetesVersion(1, 39, 0))
        EtcdRules.noteUnknownEtcd(
            of: afterwards.destination,
            after: 7,
            on: .controller,
            isDownloaded: true,
            &afterwards
        )
        #expect(
            afterwards.findings.first?.finding.next.contains("if it names etcd 3.7, add --ignore etcd-of-1.39") == true
        )
    }

    @Test("what a release asks operators to check is said only to those whom it concerns")
    func warnings() async throws {
        let plain = try await judged(to: "1.36.3").remarks
        #expect(plain.contains("mode ipvs is deprecated") && plain.contains("runtime-upgrade --version 2.3"))
        #expect(!plain.contains("v1alpha1"))
        setFlags(["--admission-control-config-file=/etc/admission.yaml"])
        #expect(try await judged(to: "1.36.3").remarks.contains("apiserver.config.k8s.io/v1alpha1"))
        #expect(try await !judged(to: "1.34.3").remarks.contains(/v1alpha1|ipvs|runtime-upgrade/))
    }

    @Test("only a cluster with SELinux hears about the labels of volumes, and only on its way to that release")
    func volumeLabels() async throws {
        let first = KubernetesRelease.firstWithSELinuxMount
        #expect(try await !judged(to: "1.\(first).0").remarks.contains("seLinuxChangePolicy"))
        answer(Script.hostSecurity, Fixtures.answer(HostSecurity.name, "selinux-bare").text, on: "worker2")
        #expect(try await judged(to: "1.\(first).0").remarks.contains("seLinuxChangePolicy"))
        #expect(try await !judged(to: "1.\(first - 1).0").remarks.contains("seLinuxChangePolicy"))
    }

    @Test(
        "a range of ids that the kubelet refuses counts from 1.37.3 on",
        arguments: [("1.37.2", false), ("1.37.3", true)]
    )
    func largestID(version: String, isRefused: Bool) async throws {
        let flags = Fixtures.answer(KubeletFlags.name, "debian-12-worker").text
        answer(Script.kubeletFlags, flags.replacing("[end]", with: "[largest-id]\n/etc/subgid\n[end]"), on: "worker2")
        #expect(try await judged(to: version).findings.asText.contains("/etc/subgid") == isRefused)
    }

    @Test("the patch that etcd needs before 1.34 is looked for in the first plan")
    func etcdPatch() async throws {
        let manifest = "spec: { containers: [{ image: \"k/etcd:3.5.16-0\", command: [etcd] }] }"
        answer(Script.nodeSettings, FileTexts.packed(["/etc/kubernetes/manifests/etcd.yaml": manifest]))
        hideImages("-0")
        #expect(try await judged(to: "1.32.13", "1.33.4").findings == [])
        #expect(try await judged(to: "1.32.13", "1.33.4", "1.34.3").findings.asText.contains("etcd needs 3.5.26"))
        let named = ["etcdPatch": JSONValue.string("v3.5.30")]
        #expect(try await judged(to: "1.32.13", "1.33.4", "1.34.3", with: named).findings == [])
    }

    @Test("a minor stands for its newest patch, and each plan leads to the next")
    func route() async throws {
        for (minor, patches) in [32: "1.32.9-1.1\n1.32.13-1.1", 33: "1.33.4-1.1", 34: "1.34.3-1.1"] {
            answer(Script.repositoryOffer, "[versions]\n\(patches)\n[absent]\n[end]\n", when: "\(minor)")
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
