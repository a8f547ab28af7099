import ClusterModel
import Manifests
import RemoteShell
import RunEngine
import ShippedRunbooks
import TestSupport
import Testing

@testable import ClusterSteps

@Suite("Settings that were made by hand")
struct HandMadeSettingsTests {
    private static let server = "/etc/kubernetes/manifests/kube-apiserver.yaml"
    private static let kubelet = "/var/lib/kubelet/config.yaml"
    private let cluster = Cluster.sample(masters: 3, workers: 1)

    private static func edited(_ path: String, _ old: String, _ new: String) -> [String: String] {
        var files = SimulatedSettings.files()
        files[path] = files[path]?.replacing(old, with: new, maxReplacements: 1)
        return files
    }

    private func losses(
        _ live: [String: String],
        written: [String: String] = SimulatedSettings.files()
    ) throws -> [String] {
        let written = try NodeSettings.Value(written)
        return try HandMadeSettings.Comparison(
            on: cluster.hosts[0],
            live: try NodeSettings.Value(live),
            written: written,
            kubelet: written.kubelet
        ).losses.map(\.setting.name)
    }

    @Test("what another version of kubeadm writes differently is no loss", arguments: ["1.29.4", "1.33.4", "1.34.3"])
    func otherKubeadm(version: String) throws {
        let written = try NodeSettings.Value(SimulatedSettings.files(of: "1.36.3"))
        let live = try NodeSettings.Value(SimulatedSettings.files(of: version))
        var comparison = try HandMadeSettings.Comparison(
            on: cluster.hosts[0],
            live: live,
            written: written,
            kubelet: written.kubelet
        )
        #expect(comparison.losses.contains { $0.setting.name.hasSuffix("/kubelet-plugins/volume/exec") })
        comparison.excuseFormerDefaults()
        #expect(comparison.losses.map(\.setting.name) == [])
    }

    @Test("a former default that the operator has added is a loss")
    func formerDefault() throws {
        let mount = Self.edited(Self.server, "mountPath: /etc/ssl/certs", "mountPath: /etc/pki")
        #expect(try losses(mount) == ["apiServer.mount./etc/pki"])
    }

    @Test(
        "every kind of edit is found, however it is written",
        arguments: [
            (server, "    image:", "    args: [--oidc-client-id, k8s]\n    image:", "apiServer.oidc-client-id"),
            (
                server, "    image:", "    - '--service-account-issuer=b' # second\r\n    image:",
                "apiServer.service-account-issuer"
            ),
            (server, "=NodeRestriction", "=NodeRestriction,AlwaysPullImages", "apiServer.enable-admission-plugins"),
            (server, "    image:", "    env: [{ name: GOGC, value: '50' }]\n    image:", "apiServer.env.GOGC"),
            (server, "image: registry.k8s.io", "image: mirror.example:5000", "apiServer.image"),
            (server, "cpu: 250m", "cpu: 2", "apiServer.resources"),
            (server, "failureThreshold: 8", "failureThreshold: 20", "apiServer.livenessProbe"),
            (server, "  hostNetwork:", "  - { name: kms, image: kms }\n  hostNetwork:", "apiServer.container.kms"),
            (
                server, "  hostNetwork:", "  hostAliases: [{ ip: 10.0.0.9 }]\n  hostNetwork:",
                "apiServer.pod.hostAliases"
            ),
            (
                "/etc/kubernetes/manifests/etcd.yaml", "path: /var/lib/etcd", "path: /restored",
                "etcd.mount./var/lib/etcd"
            ),
            (kubelet, "maxPods: 200", "maxPods: 250", "kubelet.maxPods"),
            (kubelet, "maxPods: 200", "maxPods: 200\nregistryPullQPS: 0", "kubelet.registryPullQPS"),
        ]
    )
    func found(path: String, old: String, new: String, name: String) throws {
        #expect(try losses(Self.edited(path, old, new)) == [name])
    }

    @Test(
        "with an external CA, kubeadm is kept away from the certificates, and its answer is read as for the real folder"
    )
    func externalCA() throws {
        let plain = SimulatedSettings.files()
        let live = try NodeSettings.Value(plain.mapValues { $0.replacing(/(--cluster-signing-\w+-file=).*/) { $0.1 } })
        let fact = KubeadmOutlook(
            for: live,
            on: cluster.hosts[0],
            in: cluster,
            configuration: SimulatedSettings.configuration,
            kubelet: ""
        )
        #expect(fact.command.arguments[0].contains("certificatesDir: /run/rollbook-no-certificates"))
        let written = plain.mapValues { $0.replacing("/etc/kubernetes/pki", with: "/run/rollbook-no-certificates") }
        #expect(try fact.parse(ProbeBatch.Answer(exitCode: 0, output: Array(FileTexts.packed(written).utf8))) == live)
    }

    @Test("a probe without a host goes to the node, and is no loss")
    func probeHost() throws {
        let written = SimulatedSettings.files().mapValues { $0.replacing("        host: 127.0.0.1\n", with: "") }
        #expect(try losses(SimulatedSettings.files(), written: written) == [])
        #expect(
            try NodeSettings.Value(written)[.scheduler]?.liveness?.url(on: cluster.hosts[0])
                == "https://10.0.1.1:10259/livez"
        )
    }

    @Test(
        "a pod's readiness is asked at its readiness probe, and at its liveness probe only if it has none",
        arguments: [
            ("readinessProbe: { httpGet: { port: 1, path: /readyz } },", "/readyz"), ("", "/livez"),
            ("readinessProbe: { exec: { command: [test] } },", nil),
        ]
    )
    func readiness(probe: String, path: String?) throws {
        let container =
            "name: kube-scheduler, command: [kube-scheduler], livenessProbe: { httpGet: { port: 1, path: /livez } }"
        let manifest = "spec: { containers: [{ \(probe) \(container) }] }"
        let settings = try ComponentSettings(manifest: manifest, program: "kube-scheduler")
        #expect(settings.readiness?.path == path && settings.liveness?.path == "/livez")
    }

    private static let withOIDC = edited(server, "    image:", "    - --oidc-client-id=k8s\n    image:")

    /// Plans one gate or step, where these hosts have other files than kubeadm would write.
    private func plan(
        _ kind: String,
        _ parameters: [String: JSONValue],
        scene: String = "",
        live: [String: [String: String]],
        answering: @escaping @Sendable (String, String) -> CommandResult? = { _, _ in nil }
    ) async throws -> Plan {
        let trial = EngineTrial(cluster, registry: .shipped)
        PlanScene(runbook: scene, cluster: cluster).set(trial)
        for host in cluster.nodes.map(\.name.text) {
            let others = trial.hosts[host].responder
            trial.hosts[host].responder = { simulated, script, arguments in
                if script == "\(Script.nodeSettings)", let files = live[host] {
                    return CommandResult(text: FileTexts.packed(files))
                }
                return answering(host, script) ?? others?(&simulated, script, arguments)
            }
        }
        let call = StepCall(
            kind: kind,
            parameters: parameters,
            location: SourceLocation(file: kind, line: 1, column: 1)
        )
        let isGate = trial.registry.gateSignatures[kind] != nil
        return try await trial.plan(.toy([.toy(on: "controller", require: isGate ? [call] : [], isGate ? [] : [call])]))
    }

    private func upgrade(accepting names: [String] = []) -> [String: JSONValue] {
        ["version": .string("1.32.13"), "acceptLoss": .array(names.map(JSONValue.string))]
    }

    private func onAll(_ files: [String: String]) -> [String: [String: String]] {
        ["master1": files, "master2": files, "master3": files]
    }

    @Test("an upgrade is refused with every loss and its way out, until each is accepted by name")
    func refused() async throws {
        var live = onAll(Self.withOIDC)
        live["worker1"] = Self.edited(Self.kubelet, "maxPods: 200", "maxPods: 250").filter { $0.key == Self.kubelet }
        func gate(_ names: [String]) async throws -> PlannedGate {
            try #require(
                try await plan(SettingsKeptGate.kind, upgrade(accepting: names), live: live).stages[0].require.first
            )
        }
        let refusal = try #require(try await gate([]).closed).description
        #expect(refusal.contains("master1, master2, master3: kube-apiserver would lose --oidc-client-id=k8s"))
        #expect(refusal.contains("worker1: kubelet would get maxPods: 200 in place of maxPods: 250"))
        #expect(
            refusal.contains("--adopt") && refusal.contains("--accept-loss apiServer.oidc-client-id,kubelet.maxPods")
        )
        #expect(try await gate(["kubelet.maxPods"]).closed != nil)
        #expect(try await gate(["kubelet.maxpods"]).closed?.description.contains("maxpods") == false)
        let accepted = try await gate(["kubelet.maxPods", "apiServer.oidc-client-id", "typo"])
        #expect(accepted.closed == nil && accepted.remarks.count == 3 && accepted.remarks[2].contains("typo"))
    }

    @Test("a node whose kubeadm does not answer proves nothing")
    func unchecked() async throws {
        let made = try await plan(SettingsKeptGate.kind, upgrade(), live: [:]) { host, script in
            host == "master2" && script == "\(Script.kubeadmWouldWrite)" ? CommandResult(text: "") : nil
        }
        #expect(made.stages[0].require[0].closed?.event.hasPrefix("master2: the settings cannot be compared") == true)
    }

    @Test("a new master is not joined without them, and other static pods are named")
    func join() async throws {
        var files = Self.withOIDC
        files["/etc/kubernetes/manifests/kms.yaml"] = "x"
        files["/etc/kubernetes/manifests/kube-vip.yaml"] = KubeVIPShellTests.manifest
        func gate(_ scene: String, _ parameters: [String: JSONValue] = [:]) async throws -> PlannedGate {
            try await plan(SettingsKeptGate.kind, parameters, scene: scene, live: onAll(files)).stages[0].require[0]
        }
        #expect(
            try await gate("master-replace").closed?.event.contains("unlike master1, master2: kube-apiserver") == true
        )
        #expect(try await gate("node-join").closed == nil)
        let accepted = try await gate("master-replace", ["acceptLoss": .array([.string("apiServer.oidc-client-id")])])
        #expect(accepted.remarks.asText.contains("kms.yaml") && !accepted.remarks.asText.contains("kube-vip"))
    }

    @Test("only what all masters have is adopted")
    func adopted() async throws {
        func decision(_ live: [String: [String: String]]) async throws -> String {
            "\(try #require(try await plan(RecordSettings.kind, ["adopt": .bool(true)], live: live).steps.first).decision)"
        }
        #expect(try await decision(onAll(Self.withOIDC)).contains("- name: oidc-client-id"))
        let partly = try await decision(["master1": Self.withOIDC])
        #expect(
            partly.hasPrefix("warning")
                && partly.contains("cannot keep --oidc-client-id=k8s of kube-apiserver on master1")
        )
        #expect(try await decision([:]).hasPrefix("noop"))
    }

    @Test("adopting takes no master out and asks no gate, so a dead master does not keep it from running")
    func adoptedBesideDeadMaster() async throws {
        let trial = EngineTrial(cluster, registry: .shipped)
        PlanScene(runbook: "", cluster: cluster).set(trial)
        trial.hosts["master3"].isUp = false
        let text = try #require(ShippedRunbooks.all["control-plane-settings"])
        let runbook = try RunbookLoader.load(text, path: "settings.yaml", catalogue: StepRegistry.shipped)
        let plan = try await trial.plan(runbook, inputs: ["adopt": "true"])
        #expect(plan.stages.count == 1 && plan.steps.map(\.kind) == [RecordSettings.kind])
    }

    @Test("masters that differ are named, and a file that a flag names has to exist")
    func alike() async throws {
        let differing = try await plan(MastersAlikeGate.kind, [:], live: ["master2": Self.withOIDC]).stages[0].require[
            0
        ]
        #expect(
            differing.remarks == [
                "the masters' kube-apiserver differ in --oidc-client-id: none on master1, master3; k8s on master2"
            ]
        )
        let lacking = try await plan(MastersAlikeGate.kind, [:], live: [:]) { host, script in
            host == "master3" && script == "\(Script.fileDigests)" ? CommandResult(text: "[digests]\n[end]\n") : nil
        }
        #expect(
            lacking.stages[0].require[0].closed?.event.hasPrefix("master3: etcd would not start again: --cert-file")
                == true
        )
    }
}
