import BackupStore
import ClusterModel
import FoundationEssentials

/// The files that a new master gets from a lost master, with the new name and address in them.
struct RebuiltFiles {
    struct File: Hashable {
        let path: String
        /// The content, or the target of a link.
        var text: String
        /// Octal; nil for a link.
        let mode: String?
    }

    /// The files of kubeadm and the kubelet, which replace any files that a package installed.
    private(set) var own: [File] = []
    /// The container runtime's files, which say where images come from.
    ///
    /// Like `others`, these files are written only if the host does not have them.
    private(set) var ofRuntime: [File] = []
    private(set) var others: [File] = []
    /// The paths of the files that are too large to restore.
    private(set) var leftOut: [String] = []
    /// The folders that only their owner could read, and which protect the keys in them.
    private(set) var privateFolders: [String] = []
    /// The file of extra flags that the lost master's unit read, if its drop-ins name exactly one.
    private let readFlags: String?

    /// Where etcd's and the control plane's manifests wait until the data is in place.
    private static let parked = "/var/lib/rollbook-host/parked"
    private static let pods = ["etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler"]
    /// A new Node has this taint from the start; `rebuild.nodes` later replaces it with the old Node's taints.
    private static let registrationTaint = "--register-with-taints=node-role.kubernetes.io/control-plane:NoSchedule"
    private static let runtimePlaces = [
        "/etc/containerd/", "/etc/crio/", "/etc/crictl.yaml", "/etc/systemd/system/containerd.service.d/",
    ]
    private static let ofKubelet = [
        "/var/lib/kubelet/config.yaml", "/var/lib/kubelet/instance-config.yaml", KubeletUnitFlags.ofKubeadm,
        KubeletUnitFlags.ofOperator.deb, KubeletUnitFlags.ofOperator.rpm,
    ]

    init(for succession: LostControlPlane.Succession, in plane: LostControlPlane, paths: ClusterPaths) {
        let old = succession.old
        let dropIns = old.files.archive.entries.map(\.absolutePath).filter { $0.contains("/kubelet.service.d/") }
        let named = KubeletUnitFlags.filesOfOperator(namedBy: dropIns.compactMap { old.files.text(of: $0) })
        readFlags = named.count == 1 ? named.first : nil
        let addresses = plane.addresses.merging([old.address: succession.host.clusterAddress]) { $1 }
        let members = plane.successions.map {
            "\($0.node)=https://\($0.host.clusterAddress.withPort(Self.peerPort(of: $0.old)))"
        }
        let servingFiles = RebuildNeeds(of: old, paths: paths).servingFiles
        // A unit may also read a file that the whole host shares, such as /etc/environment.
        let environment = old.kubelet.unit?.environmentFiles.filter { $0.contains("kubelet") } ?? []
        let ofKubelet = Self.ofKubelet + [old.kubelet.configuration] + environment
        let ofEtcd = old.etcdUnit?.namedFiles.filter { $0.contains("etcd") } ?? []
        privateFolders = old.files.archive.entries.filter { $0.type == .directory && $0.mode & 0o007 == 0 }
            .map(\.absolutePath)
        for entry in old.files.archive.entries where entry.type != .directory && entry.type != .other {
            let path = entry.absolutePath
            // Packages bring their own units.
            guard !["/usr/lib/", "/lib/"].contains(where: path.hasPrefix) else { continue }
            // The kubelet gets new certificates, except those that its settings name.
            guard !path.hasPrefix("/var/lib/kubelet/pki/") || servingFiles.contains(path) else { continue }
            // An operator's own unit would override the package's, so it comes back only together with its binary.
            guard path.wholeMatch(of: #//etc/systemd/system/[^/]+\.service/#) == nil else { continue }
            // A network plugin writes these for its node.
            let isOfOtherNode = path.hasPrefix("/etc/cni/") && succession.node != old.node
            guard !isOfOtherNode || old.files.text(of: path)?.contains(old.node) != true else { continue }
            let pod = Self.pods.first { path == "\(paths.kubernetes)/manifests/\($0).yaml" }
            var file: File
            if entry.type == .symlink, pod == nil {
                file = File(path: path, text: entry.target ?? "", mode: nil)
            } else if let text = old.files.text(of: path), let real = old.files.archive.file(at: path) {
                let place = pod.map { "\(Self.parked)/\($0).yaml" } ?? path
                file = File(
                    path: place,
                    text: succession.isUnchanged && plane.elsewhere.isEmpty
                        ? text : text.replacing(addresses: addresses),
                    mode: String(real.mode, radix: 8)
                )
            } else {
                leftOut.append(path)
                continue
            }
            if pod == "etcd" {
                file.text = Self.setting("name", to: succession.node, in: file.text)
                file.text = Self.setting("initial-cluster", to: members.joined(separator: ","), in: file.text)
            }
            if ofKubelet.contains(path), file.mode != nil {
                file.text = Self.naming(succession.node, in: file.text, isKubeadms: path == KubeletUnitFlags.ofKubeadm)
            }
            if path == KubeletUnitFlags.ofKubeadm, succession.node != old.node {
                file.text = Self.adding(Self.registrationTaint, to: file.text)
            }

            if ofKubelet.contains(path) || ofEtcd.contains(path)
                || [paths.kubernetes, paths.pki].contains(where: { path.hasPrefix($0 + "/") })
            {
                own.append(file)
            } else if Self.runtimePlaces.contains(where: path.hasPrefix) {
                ofRuntime.append(file)
            } else {
                others.append(file)
            }
        }
    }

    /// The files in `own` that an operator may have written on the new host as well.
    var withExtraFlags: [File] {
        own.filter { [KubeletUnitFlags.ofOperator.deb, KubeletUnitFlags.ofOperator.rpm].contains($0.path) }
    }

    /// The paths of the files that are written only if the host lacks them; a folder with many of them stands for its files.
    var optionalPaths: [String] {
        func folder(of path: String) -> String { path.replacing(/[^\/]*$/, with: "") }
        let paths = (ofRuntime + others).map(\.path)
        let counts = Dictionary(grouping: paths, by: folder).mapValues(\.count)
        return paths.map { path in
            let count = counts[folder(of: path)] ?? 0
            return count > 5 ? "\(count) files in \(folder(of: path))" : path
        }.uniqued
    }

    /// On a different distribution, also writes the operator's flags to the file that the new kubelet reads.
    func adapted(to manager: PackageTool?) -> Self {
        guard let manager else { return self }
        let place = KubeletUnitFlags.fileOfOperator(for: manager)
        // Some debs have left an empty file of the other kind, so a backup may have both.
        let source = readFlags ?? (withExtraFlags.count == 1 ? withExtraFlags.first?.path : nil)
        guard source != place, let flags = own.first(where: { $0.path == source }) else { return self }
        var adapted = self
        adapted.own.removeAll { $0.path == place }
        adapted.own.append(File(path: place, text: flags.text, mode: flags.mode))
        return adapted
    }

    /// The flags that the kubelet will have on a host that already has the files in `present`.
    func kubeletFlags(beside present: [String: String], manager: PackageTool?) -> KubeletUnitFlags {
        var texts = present
        for file in others where texts[file.path] == nil { texts[file.path] = file.text }
        for file in adapted(to: manager).own { texts[file.path] = file.text }
        return KubeletUnitFlags(among: texts, manager: manager)
    }

    private static func peerPort(of master: LostControlPlane.Master) -> Int {
        master.etcdPod?.flags["initial-advertise-peer-urls"]?.last?.firstMatch(of: /:([0-9]+)(?:,|$)/).flatMap {
            Int($0.1)
        }
            ?? 2380
    }

    private static func setting(_ flag: String, to value: String, in manifest: String) -> String {
        manifest.replacing(/--([a-z-]+)=[^\s"']*/) { $0.1 == flag ? "--\(flag)=\(value)" : String($0.0) }
    }

    /// Always sets the kubelet's node name, because a reinstalled host may have a different host name.
    private static func naming(_ node: String, in flags: String, isKubeadms: Bool) -> String {
        let named = flags.replacing(/--hostname-override[= ][^\s"']+/, with: "--hostname-override=\(node)")
        guard isKubeadms, !named.contains("--hostname-override") else { return named }
        return adding("--hostname-override=\(node)", to: named)
    }

    private static func adding(_ flag: String, to flags: String) -> String {
        flags.contains(flag) ? flags : flags.replacing(/KUBELET_KUBEADM_ARGS="?/) { "\($0.0)\(flag) " }
    }

    /// The form that `rebuild-files.sh` reads.
    static func packed(folders: [String]) -> String { folders.map { "private - \($0)" }.asText }

    /// The same for files.
    static func packed(_ files: [File]) -> String {
        files.map {
            "\($0.mode ?? "link") \($0.text.isEmpty ? "-" : Data($0.text.anyBytes).base64EncodedString()) \($0.path)"
        }.asText
    }
}
