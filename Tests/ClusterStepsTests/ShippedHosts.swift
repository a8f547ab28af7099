import BackupStore
import ClusterModel
import class EtcdSnapshot.SnapshotFile
import RemoteShell
import RunEngine
import Synchronization
import TestSupport

@testable import ClusterSteps

/// What the hosts of a sample cluster do with the scripts of the shipped steps, from recordings.
///
/// A script is known by what only it contains, so that the very text that goes to a real host is what is answered here.
enum ShippedHosts {
    /// Prepares the hosts of a cluster of one master or three.
    static func prepare(
        _ trial: EngineTrial,
        _ etcd: SimulatedEtcd,
        _ balancers: [String: SimulatedHAProxy] = [:],
        _ scene: UpgradeScene? = nil
    ) {
        let paths = trial.cluster.paths
        let kubernetes = SimulatedKubernetes(trial.cluster, time: trial.time)
        for host in trial.cluster.hosts(in: .master) {
            trial.answer(CertificateAuthority(pki: paths.pki), with: "a-ca", on: host.name.text)
        }
        for host in trial.cluster.hosts {
            for kind in CollectableFiles.Kind.allCases where host.role != .worker {
                trial.answer(
                    CollectableFiles(kind: kind, paths: paths),
                    with: host.role == .master ? "control-plane" : "path-with-space",
                    on: host.name.text
                )
            }
            let name = host.name.text
            let backup = responder(
                archive: Fixtures.bytes("run/\(host.role == .master ? "control-plane" : "load-balancer").tar") ?? []
            )
            let known = known(of: host, in: trial.cluster)
            let isMaster = host.has(.master)
            if scene != nil { trial.hosts[name].values["name"] = name }
            trial.hosts[name].responder = { host, script, arguments in
                defer {
                    if balancers[name] != nil { scene?.judgeBalancers() }
                    etcd.judge { master in
                        balancers.filter { $0.value.now.servers.contains { $0.name == master && $0.admin == 0 } }.keys
                            .sorted()
                    }
                }
                if let answer = balancerFiles(&host, script, arguments) { return answer }
                if let text = SimulatedSettings.answer(script, arguments, isMaster: isMaster) {
                    return CommandResult(text: text)
                }
                return scene?.answer(&host, name, script, arguments)
                    ?? certificates(&host, name, script, arguments, balancers, etcd)
                    ?? apiServer(&host, name, script, arguments, kubernetes, etcd)
                    ?? balancers[name]?.answer(script, arguments) ?? etcd.answer(name, script, arguments)
                    ?? controlPlane(&host, script) ?? kubelet(&host, script, etcd) ?? backup(&host, script, arguments)
                    ?? preflight(&host, script, arguments, known: known)
            }
        }
    }

    /// A hand-written HAProxy and no keepalived.
    static func balancerFiles(_ host: inout SimulatedHost, _ script: String, _ arguments: [String]) -> CommandResult? {
        if script == Script.packFiles.description, arguments.allSatisfy({ $0.contains("keepalived") }) {
            return CommandResult(text: "")
        }
        if script == Script.balancerFiles.description {
            return CommandResult(
                text: FileTexts.packed(arguments[0] == "haproxy" ? [arguments[1]: BalancerFilesTests.haproxy] : [:])
            )
        }
        guard script.has("put_old() {"), !script.has("restore_repository() {") else { return nil }
        if script.has("restore_drains") { host.values["loaded"] = arguments[2] == "old" ? nil : arguments[7] + " " }
        return CommandResult(text: "")
    }

    private typealias Known = (name: String, command: RemoteCommand, output: [UInt8])

    private static let planned = Mutex<[Cluster: [HostName: [Known]]]>([:])

    /// What a host in order answers to facts, read from the fixtures once for all worlds of a cluster.
    private static func known(of host: ClusterModel.Host, in cluster: Cluster) -> [Known] {
        planned.withLock { planned in
            if let known = planned[cluster]?[host.name] { return known }
            let known = StepCatalogue.facts(about: host, in: cluster).map { fact in
                let name = type(of: fact).name
                return (name, fact.command, Fixtures.planned(name, about: host, in: cluster).output)
            }.filter { (known: Known) in !known.output.isEmpty }
            planned[cluster, default: [:]][host.name] = known
            return known
        }
    }

    /// A master's API server, which serves as long as the etcd on its own host votes.
    private static func apiServer(
        _ host: inout SimulatedHost,
        _ name: String,
        _ script: String,
        _ arguments: [String],
        _ kubernetes: SimulatedKubernetes,
        _ etcd: SimulatedEtcd
    ) -> CommandResult? {
        guard script.isOne(of: Script.apiServerReadiness) || script.has("rollbook-proof") else { return nil }
        kubernetes.master(name) { $0.isReady = etcd.serves(name) }
        return kubernetes.answer(&host, name, script, arguments)
    }

    /// A master's pods, which follow their manifests once a step has moved them.
    private static func controlPlane(_ host: inout SimulatedHost, _ script: String) -> CommandResult? {
        if script.has("'[placed]'") {
            return host.values["pods"].map { CommandResult(text: Fixtures.answer(ControlPlanePods.name, $0).text) }
        }
        if script.has("s after its manifest left") {
            host.values["pods"] = "parked"
        } else if script == Script.startControlPlane.description {
            host.values["pods"] = "running"
        } else {
            return nil
        }
        return CommandResult(text: "")
    }

    /// A master's certificates, and its control plane that is restarted with them, never while clients are sent there.
    private static func certificates(
        _ host: inout SimulatedHost,
        _ name: String,
        _ script: String,
        _ arguments: [String],
        _ balancers: [String: SimulatedHAProxy],
        _ etcd: SimulatedEtcd
    ) -> CommandResult? {
        if script == Script.renewCertificates.description {
            host.values["certificates"] = "renewed, unfinished"
        } else if script.has("was not restarted within") {
            let sent = balancers.values.contains { proxy in
                proxy.now.servers.count > 1 && proxy.now.servers.contains { $0.name == name && $0.admin == 0 }
            }
            if sent { etcd.change { $0.incidents.append("clients were sent to \(name) as it was restarted") } }
            host.values["restarted last"] = arguments.last
        } else if script.isOne(of: Script.renewCertificatesEnd, Script.renewEtcdMember) {
            host.values["certificates"] = "renewed"
        } else {
            return nil
        }
        return CommandResult(text: "")
    }

    /// What a master tells of its certificates: those that were renewed end a year later.
    private static func certificates(_ host: SimulatedHost, _ output: [UInt8]) -> [UInt8] {
        guard let state = host.values["certificates"] else { return output }
        let text = Fixtures.answer(HostCertificates.name, "renewed").text
        let isUnfinished = state.hasSuffix("unfinished")
        return Array((isUnfinished ? text.replacing("[clients]", with: "[unfinished]\nrun\n[clients]") : text).utf8)
    }

    /// A kubelet that is restarted once, and never before its own etcd runs on what it is to forget.
    private static func kubelet(_ host: inout SimulatedHost, _ script: String, _ etcd: SimulatedEtcd) -> CommandResult?
    {
        guard script == Script.ensureService.description else { return nil }
        host.values["kubelet"] = host.values["kubelet"] == nil ? "begun again" : "begun again twice"
        let isRestored = etcd.now.sites.allSatisfy { $0.isLost || $0.isRunning && $0.restoredBy != nil }
        if !isRestored { etcd.change { $0.incidents.append("a kubelet began again before etcd") } }
        return CommandResult(text: "running enabled\n")
    }

    /// A host with swap, without its modules and with a later file that has the last word, until each was fixed.
    private static func preflight(
        _ host: inout SimulatedHost,
        _ script: String,
        _ arguments: [String],
        known: [Known]
    ) -> CommandResult? {
        let fixes = [
            "swapoff \"$(printf": "swap", "modprobe \"$module\"": "modules",
            "sysctl -q -p": "sysctl",
        ]
        if let fix = fixes.first(where: { script.has($0.key) }) {
            host.values[fix.value] = "fixed"
            return CommandResult(text: "")
        }
        guard
            let (name, _, output) = known.first(where: {
                $0.command.arguments == arguments && $0.command.script == script
            })
        else { return nil }
        if name == HostCertificates.name { return CommandResult(bytes: certificates(host, output)) }
        let broken: String? =
            switch name {
            case SwapState.name: host.values["swap"] == nil ? "everything-on" : nil
            case KernelModules.name: host.values["modules"] == nil ? "not-loaded" : nil
            case SysctlState.name:
                host.values["modules"] == nil
                    ? "bridge-missing" : host.values["sysctl"] == nil ? "later-file-wins" : nil
            default: nil
            }
        return CommandResult(bytes: broken.map { Fixtures.answer(name, $0).output } ?? output)
    }

    private static let snapshot = Fixtures.bytes("run/snapshot.db") ?? []
    private static let hash = Fixtures.bytes("run/hashkv.json") ?? []
    private static let checks = Fixtures.bytes("run/checks") ?? []

    private static func responder(archive: [UInt8]) -> SimulatedHost.Responder {
        { host, script, arguments in
            switch script.utf8.count {
            case _ where script.isOne(of: Script.saveEtcdSnapshot): return CommandResult(bytes: snapshot)
            case _ where script.has("endpoint hashkv"): return CommandResult(bytes: hash)
            case _ where script.isOne(of: Script.collectFilesArchive): return CommandResult(bytes: archive)
            case _ where script.isOne(of: Script.collectResources):
                return CommandResult(
                    exitCode: 0,
                    output: CapturedBytes(archive),
                    errorOutput: CapturedBytes(Array("missing widgets.example.com the webhook failed\n".utf8))
                )
            case _ where script.isOne(of: Script.collectFilesCheck): return CommandResult(bytes: checks)
            default: return nil
            }
        }
    }
}

extension CommandResult {
    fileprivate init(bytes: [UInt8]) {
        self.init(exitCode: 0, output: CapturedBytes(bytes), errorOutput: CapturedBytes([]))
    }
}

/// Takes exactly the recorded snapshot for a sound one.
struct RecordedSnapshotChecker: SnapshotChecking {
    private static let recorded = Fixtures.bytes("run/snapshot.db").map { FileDigest(of: $0) }

    func check(_ file: SnapshotFile) throws(SnapshotFault) -> CheckedSnapshot {
        var data = [UInt8](repeating: 0, count: Int(file.size))
        do { try file.read(data.count, at: 0, into: &data) } catch { throw SnapshotFault("cannot be read") }
        let digest = FileDigest(of: data)
        guard digest == Self.recorded else { throw SnapshotFault("is not the recorded snapshot") }
        let facts = SnapshotFacts(revision: 1000, totalKeys: 9, liveKeys: 5, hash: 42, pageSize: 4096)
        return CheckedSnapshot(facts: facts, digest: digest)
    }
}
