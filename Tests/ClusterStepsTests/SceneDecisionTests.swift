import ClusterModel
import Foundation
import RemoteShell
import RunEngine
import TestSupport
import Testing

@testable import ClusterSteps

@Suite("Decisions of steps and gates in a scene")
struct SceneDecisionTests {
    /// One case of `Fixtures/decisions/KIND.json`; the README there explains the keys.
    private struct Case: Decodable {
        let scene: String?
        let cluster: String?
        let on: String?
        let with: [String: JSONValue]?
        let answers: [String: [String: String]]?
        let recorded: [String: [String: String]]?
        let files: [String: [String: String]]?
        let configuration: [String: String]?
        let snapshot: String?
        let saved: [String: String]?
        let down: [String]?
        let without: [String]?
        let `is`: String
        let saying: String
    }

    static let kinds = Fixtures.names(in: "decisions").map { String($0.dropLast(".json".count)) }

    private static func cluster(of item: Case) -> Cluster {
        let hasBalancers = !["kube-vip", "no-front"].contains(item.cluster)
        let sample = Cluster.sample(masters: 3, workers: 2, loadBalancers: hasBalancers ? 2 : 0)
        var networks = ClusterNetworks()
        if item.cluster == "ranges" { networks.pods = Cluster.defaultPodRange }
        let vip = item.cluster == "no-front" ? nil : "10.0.3.100"
        var cluster = Cluster(id: sample.id, vip: vip, networks: networks, hosts: sample.hosts)
        if item.cluster == "ingress" { cluster.ingress = [IngressPort(port: 80, nodePort: 30080)] }
        return item.cluster == "external" ? cluster.withExternalEtcd : cluster
    }

    @Test("the folder has its cases")
    func folderIsFound() { #expect(Self.kinds.count >= 38) }

    @Test("each case is decided as it says, by reading alone", arguments: kinds)
    func decided(kind: String) async throws {
        let bytes = try #require(Fixtures.bytes("decisions/\(kind).json"))
        for (name, item) in try JSONDecoder().decode([String: Case].self, from: Data(bytes)) {
            let trial = try trial(for: item)
            let (verdict, text) = try await decision(on: kind, item, trial)
            #expect(verdict == item.is && text.contains(item.saying), "\(name): \(verdict): \(text)")
            if let guess = Guess.allCases.first(where: { text.contains("add --ignore \($0.rawValue)") }) {
                let (verdict, text) = try await decision(on: kind, item, trial, inputs: ["ignore": guess.rawValue])
                #expect(["change", "warning", "open"].contains(verdict), "\(name), ignored: \(text)")
                #expect(text.contains("ignored: ") && text.contains("[\(guess.rawValue)]"), "\(name): \(text)")
            }
            #expect(trial.hosts.sentOnlyReads, "\(name)")
        }
    }

    private func trial(for item: Case) throws -> EngineTrial {
        let trial = EngineTrial(Self.cluster(of: item), registry: .shipped)
        PlanScene(runbook: item.scene ?? "", cluster: trial.cluster).set(trial)
        for (hosts, facts) in item.answers ?? [:] {
            for (fact, text) in facts {
                try answer(fact, with: fact == ConfigMapText.name ? ConfigMapText.answer(text) : text, on: hosts, trial)
            }
        }
        for (hosts, facts) in item.recorded ?? [:] {
            for (fact, name) in facts { try answer(fact, with: Fixtures.answer(fact, name).text, on: hosts, trial) }
        }
        for (hosts, texts) in item.files ?? [:] {
            try answer(FileTexts.name, with: FileTexts.packed(texts), on: hosts, trial)
        }
        for balancer in trial.cluster.hosts(in: .loadBalancer).map(\.name.text) {
            let others = trial.hosts[balancer].responder
            trial.hosts[balancer].responder = { host, script, arguments in
                guard script == "\(Script.balancerFiles)", let text = item.configuration?[arguments[0]] else {
                    return others?(&host, script, arguments)
                }
                return CommandResult(text: FileTexts.packed([arguments[1]: text]))
            }
        }
        for host in item.down ?? [] { trial.hosts[host].isUp = false }
        return trial
    }

    /// Whatever arguments the fact's script gets.
    private func answer(_ fact: String, with text: String, on selector: String, _ trial: EngineTrial) throws {
        for host in try HostSelector(selector).hosts(in: trial.cluster) {
            let facts = StepCatalogue.facts(about: host, in: trial.cluster).filter { type(of: $0).name == fact }
            let scripts = facts.map(\.command.script)
            try #require(!scripts.isEmpty, "there is no fact \(fact)")
            let name = host.name.text
            let others = trial.hosts[name].responder
            trial.hosts[name].answers = trial.hosts[name].answers.filter { !scripts.contains($0.key.script) }
            trial.hosts[name].responder = { scripts.contains($1) ? CommandResult(text: text) : others?(&$0, $1, $2) }
        }
    }

    private func decision(
        on kind: String,
        _ item: Case,
        _ trial: EngineTrial,
        inputs: [String: String] = [:]
    ) async throws -> (String, String) {
        var views = StepServices()
        var contents = CannedContents(cluster: trial.cluster, summary: try .canned(item.snapshot))
        contents.further = item.saved ?? [:]
        var backup = try CannedRestore(of: trial.cluster.id)
        backup.archives = contents.archives
        views.add(backup as any RestoreOutlook)
        views.add(contents as any BackupContents)
        views.add(PlanSceneFiles() as any RunbookFiles)
        views.add(PlanSceneFiles() as any SettingsFiles)
        views.add(trial.time as any TimeSource)
        let call = StepCall(
            kind: kind,
            parameters: item.with ?? [:],
            location: SourceLocation(file: kind, line: 1, column: 1)
        )
        let isGate = trial.registry.gateSignatures[kind] != nil
        let stage = RunbookStage.toy(on: item.on ?? "controller", require: isGate ? [call] : [], isGate ? [] : [call])
        let plan: Plan
        do {
            plan = try await trial.plan(.toy([stage]), inputs: inputs, without: item.without ?? [], views: views)
        } catch let wrong as OperatorMessage {
            return ("invalid", wrong.description)
        }
        if let gate = plan.stages[0].require.first {
            return gate.closed.map { ("closed", $0.description) } ?? (
                "open", ([gate.detail ?? ""] + gate.remarks).asText
            )
        }
        return switch try #require(plan.steps.last).decision {
        case .noop(let reason): ("noop", reason)
        case .warning(let reason, let next): ("warning", [reason, next ?? ""].asText)
        case .unknown(let until): ("unknown", until)
        case .blocked(let message): ("blocked", message.description)
        case .change(let changes): ("change", changes.flatMap { [$0.summary] + $0.diff }.asText)
        }
    }
}
