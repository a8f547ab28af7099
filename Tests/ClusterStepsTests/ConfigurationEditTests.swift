import ClusterModel
import Manifests
import RunEngine
import TestSupport
import Testing

@testable import ClusterSteps

@Suite("Settings of kubelets and kube-proxy")
struct ConfigurationEditTests {
    private func change(_ section: String) throws -> ConfigurationChange {
        try #require(SettingsLoader.load(Array("format: 1\nkubelet: \(section)\n".utf8), path: "s.yaml").changes?.first)
    }

    @Test("keys change where they stand, mappings are merged, lists are replaced, and all else stays")
    func edited() throws {
        let old = """
            # Ours.
            clusterDNS:
            - 10.96.0.10
            evictionHard:
              memory.available: 100Mi # enough
              nodefs.available: 10%
            featureGates:
              AppArmor: true
            memorySwap: {}

            """
        let wanted = try change(
            "{ set: { clusterDNS: [169.254.20.10], memorySwap: { swapBehavior: NoSwap }, logging: { verbosity: 2 } },"
                + " remove: [evictionHard.nodefs.available, featureGates.AppArmor, absent] }"
        )
        let new = try wanted.applied(to: old)
        #expect(
            new.lines == [
                "# Ours.", #"clusterDNS: ["169.254.20.10"]"#, "evictionHard:", "  memory.available: 100Mi # enough",
                "featureGates:", "memorySwap:", #"  swapBehavior: "NoSwap""#, "logging:", "  verbosity: 2",
            ]
        )
        #expect(try wanted.applied(to: new) == new)
    }

    @Test("text stays text, and only plain numbers and booleans are none")
    func text() throws {
        let wanted = try change(
            #"{ set: { a: no, b: 010, c: "5", d: 0.5, e: false, f: "x: \"é\" # y", g: [{ k: v }] } }"#
        )
        #expect(
            wanted.entries.map(\.value) == [
                #""no""#, #""010""#, #""5""#, "0.5", "false", #""x: \U00000022\U000000e9\U00000022 # y""#,
                #"[{"k": "v"}]"#,
            ]
        )
        #expect(try JSONValue(yaml: wanted.applied(to: "a: b\n"))["f"] == .string(#"x: "é" # y"#))
    }

    @Test("a duration that kubeadm has spelt in its own way restarts nothing")
    func durations() throws {
        let wanted = try change("{ set: { syncFrequency: 90s } }")
        #expect(try wanted.diff(from: "syncFrequency: 1m30s\n").isEmpty)
        #expect(try wanted.diff(from: "syncFrequency: 1m0s\n").count == 2)
    }

    @Test("a plan does not show a header, which may be a credential")
    func headers() throws {
        let lines = try change("{ remove: [staticPodURLHeader] }").diff(from: "staticPodURLHeader:\n  A: [token]\n")
        #expect(lines == ["- staticPodURLHeader: (not shown)"])
    }

    @Test("a mapping on one line is refused rather than replaced")
    func flowStyle() throws {
        let wanted = try change("{ set: { featureGates: { B: true } } }")
        #expect(throws: OperatorMessage.self) { try wanted.applied(to: "featureGates: { A: true }\n") }
    }

    @Test(
        "mistakes in the file are named with their place",
        arguments: [
            ("{ set: { cgroupDriver: systemd } }", "s.yaml:2:19: error: 'cgroupDriver' cannot be changed here"),
            ("{ remove: [staticPodPath] }", "'staticPodPath' cannot be changed here"),
            ("{ set: { maxPods: } }", "'maxPods' has no value"),
            ("{ set: { logging: { verbosity: 2 } }, remove: [logging] }", "'logging' is both set and removed"),
            ("{ maxPods: 200 }", "unknown key 'maxPods' at kubelet"),
        ]
    )
    func mistakes(section: String, saying: String) throws {
        let error = try #require(#expect(throws: InvalidManifest.self) { try change(section) })
        #expect(error.description.contains(saying))
    }

    @Test("a file for the control plane alone needs no worker", arguments: ["settings.yaml", "everything.yaml"])
    func stagesLeftOut(file: String) async throws {
        let trial = EngineTrial(Cluster.sample(masters: 3, workers: 2, loadBalancers: 2), registry: .shipped)
        PlanScene(runbook: "control-plane-settings", cluster: trial.cluster).set(trial)
        var views = StepServices()
        views.add(PlanSceneFiles() as any RunbookFiles)
        views.add(PlanSceneFiles() as any SettingsFiles)
        let runbook = try #require(ShippedRunbookCase.library["control-plane-settings"])
        let plan = try await trial.plan(runbook, inputs: ["file": file], views: views)
        let asksForKubelets = file == "everything.yaml"
        #expect(plan.hosts.contains { $0.name.text == "worker1" } == asksForKubelets)
        #expect(plan.steps.contains { $0.kind == DrainNode.kind } == asksForKubelets)
        #expect(plan.stages[try #require(plan.steps.last).stage].name == "What clients noticed")
    }
}
