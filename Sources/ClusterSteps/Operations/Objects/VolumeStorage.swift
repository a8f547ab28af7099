import ClusterModel

/// The disk, share or folder behind a PV, whatever the PV is called.
struct VolumeStorage: Hashable {
    /// For each other source of a PersistentVolume, the fields that say where the data is.
    private static let identifyingFields: [String: [String]] = [
        "iscsi": ["iqn", "lun"], "fc": ["targetWWNs", "lun", "wwids"], "rbd": ["pool", "image"],
        "cephfs": ["monitors", "path"],
        "glusterfs": ["endpoints", "path"], "awsElasticBlockStore": ["volumeID"], "cinder": ["volumeID"],
        "portworxVolume": ["volumeID"], "gcePersistentDisk": ["pdName"], "azureDisk": ["diskURI"],
        "azureFile": ["secretName", "shareName"], "vsphereVolume": ["volumePath"], "flexVolume": ["driver", "options"],
    ]

    /// A CSI volume on NFS has two: its handle, which an operator may choose freely, and its folder.
    private var addresses: Set<[String]> = []
    /// For a node's own folder, the values of the node affinity; empty for any node.
    private var nodes: Set<String> = []

    init?(of volume: ClusterObject) {
        guard let spec = volume.value["spec"] else { return nil }
        if let path = spec["local", "path"] ?? spec["hostPath", "path"] {
            addresses.insert(["node"] + Self.parts(of: path))
            let terms = spec["nodeAffinity", "required", "nodeSelectorTerms"]?.items ?? []
            let rules = terms.flatMap { ($0["matchExpressions"]?.items ?? []) + ($0["matchFields"]?.items ?? []) }
            nodes = Set(rules.flatMap { $0["values"]?.items ?? [] }.compactMap(\.stringValue))
        }
        if let nfs = spec["nfs"] { addShare(on: nfs["server"], nfs["path"]) }
        if let csi = spec["csi"] {
            addresses.insert(["csi"] + ["driver", "volumeHandle"].compactMap { csi[$0]?.stringValue })
            if csi["driver"] == .string("nfs.csi.k8s.io"), let share = csi["volumeAttributes"] {
                addShare(on: share["server"], share["share"], share["subdir"] ?? share["subDir"])
            }
        }
        for (source, fields) in Self.identifyingFields where spec[source] != nil {
            addresses.insert([source] + fields.map { spec[source, $0]?.json ?? "" })
        }
        if addresses.isEmpty { return nil }
    }

    func isSame(as other: VolumeStorage) -> Bool {
        guard !addresses.isDisjoint(with: other.addresses) else { return false }
        return nodes.isEmpty || other.nodes.isEmpty || !nodes.isDisjoint(with: other.nodes)
    }

    private mutating func addShare(on server: JSONValue?, _ paths: JSONValue?...) {
        addresses.insert(["nfs", server?.stringValue?.lowercased() ?? ""] + paths.flatMap(Self.parts))
    }

    private static func parts(of path: JSONValue?) -> [String] {
        (path?.stringValue ?? "").split(separator: "/").filter { $0 != "." }.map(String.init)
    }
}
