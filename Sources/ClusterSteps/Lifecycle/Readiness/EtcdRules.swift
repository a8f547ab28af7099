import ClusterModel
import RunEngine

/// Asks each downloaded kubeadm which etcd it brings, and that etcd about its flags.
///
/// The plan's steps for etcd come from `EtcdRelease`, because a plan is made before any download. So the run must stop where kubeadm
/// brings another minor version than the plan has prepared for.
struct EtcdRules {
    let hops: [KubernetesVersion]
    let images: UpgradeImages
    /// kubeadm's ClusterConfiguration.
    let configuration: String
    /// Whether the run has tried to download the kubeadm of each version.
    let isDownloaded: Bool

    func check(on master: Host, _ facts: any FactReader, _ readiness: inout Readiness) async {
        guard case .seen(let live) = await facts.look(at: NodeSettings(facts.cluster.paths), on: master.name),
            var member = live[.etcd].flatMap({ ProgramVersion($0.imageTag) })?.minor
        else { return }
        for hop in hops {
            let expected = EtcdRelease.brought(by: hop, pinned: ProgramVersion(images.settings(for: hop).etcd.tag))
            let image = await images.listed(for: hop, on: master.name, facts)["etcd"]
            guard let image, let brought = [image].versionOfEtcd else {
                if expected == nil {
                    Self.noteUnknownEtcd(
                        of: hop,
                        after: member,
                        on: master.name,
                        isDownloaded: isDownloaded,
                        &readiness
                    )
                }
                member = max(member, expected?.minor ?? member)
                continue
            }
            // kubeadm never downgrades etcd.
            guard brought.minor >= member else { continue }
            Self.check(brought, of: hop, after: member, expected: expected, &readiness)
            if hop == hops.first { await checkFlags(of: image, for: hop, live, on: master, facts, &readiness) }
            member = brought.minor
        }
    }

    static func noteUnknownEtcd(
        of hop: KubernetesVersion,
        after member: Int,
        on master: HostName,
        isDownloaded: Bool,
        _ readiness: inout Readiness
    ) {
        let unknown = "this Rollbook does not know the etcd of \(hop.release)"
        guard isDownloaded else { return readiness.remark("\(unknown); the run asks that kubeadm before any change") }
        // What the operator has checked for one version says nothing about the next.
        let name = "etcd-of-\(hop.release)"
        readiness.refuse(
            name,
            "\(unknown), and \(master) could not download that kubeadm in advance",
            next:
                "run kubeadm config images list with kubeadm \(hop) yourself; if it names etcd 3.\(member), add --ignore \(name)"
        )
    }

    static func check(
        _ brought: ProgramVersion,
        of hop: KubernetesVersion,
        after member: Int,
        expected: EtcdRelease?,
        _ readiness: inout Readiness
    ) {
        let release = EtcdRelease.of(minor: brought.minor)
        guard release.minor > member, release != expected || !release.isKnown else { return }
        let bringing = "kubeadm \(hop) brings etcd \(brought)"
        guard release.minor == member + 1 else {
            return readiness.refuse(
                "etcd-skips-minor",
                "\(bringing), and etcd cannot skip a minor version: the members have 3.\(member)",
                next: "rollbook plan etcd-upgrade --version 3.\(member + 1).PATCH"
            )
        }
        readiness.refuse(
            "etcd-release",
            "\(bringing), and this Rollbook does not know what the members need before that",
            next:
                "use a newer Rollbook. Or read etcd's guide for the upgrade to \(release), give the members the patch that it names "
                + "with etcd-upgrade, and add --ignore etcd-release"
        )
    }

    /// The flags that the new kubeadm would write, after what `etcd.record` changes in kubeadm-config.
    private func checkFlags(
        of image: String,
        for hop: KubernetesVersion,
        _ live: NodeSettings.Value,
        on master: Host,
        _ facts: any FactReader,
        _ readiness: inout Readiness
    ) async {
        guard let version = [image].versionOfEtcd else { return }
        let release = EtcdRelease.of(minor: version.minor)
        let renames = EtcdFlags.areRenamed(for: release, beside: hop)
        guard let recorded = try? RecordEtcd.withFlags(for: release, renames: renames, in: configuration),
            case .seen(let written)? = await facts.manifests(of: hop, for: live, on: master, recorded)
        else { return }
        let flags = (written[.etcd]?.flags ?? [:]).sorted { $0.key < $1.key }.map {
            (name: $0.key, word: "--\($0.key)=\($0.value.last ?? "")")
        }
        let question = ProgramObjections(image: image, program: "etcd", flags: flags.map(\.word))
        guard case .seen(let objections?) = await facts.look(at: question, on: master.name) else { return }
        for (name, word) in flags {
            guard let reason = objections[word] else { continue }
            readiness.refuse(
                name,
                "etcd \(version) does not start with --\(name): \(reason)",
                next: "put \(name) into etcd.remove of a settings file, and \(UsedSettings.apply)"
            )
        }
    }
}
