import ClusterModel
import RunEngine

/// A file in the kubelet's folder of manifests that competes with the one that kubeadm writes.
///
/// The kubelet starts every file there whose name does not begin with a dot, even `kube-apiserver.yaml.bak`. It reads the folder every 20
/// s, and if several files define the same pod, the last by name wins. Sources: `extractFromDir` and `newSourceFile` of the kubelet
/// (pkg/kubelet/config/file.go); kubernetes#136962, kubeadm#2823.
struct ManifestCopy: Codable, Sendable, Hashable {
    enum Effect: String, Codable, Sendable, Hashable {
        /// The kubelet runs the copy instead of the original.
        case wins
        /// The kubelet runs the copy as soon as the original is moved away.
        case waits
        /// The copy defines another pod with the same binary, so both run.
        case doubles
    }

    let file: String
    let original: String
    let effect: Effect

    /// Whether the kubelet runs the copy now, instead of or in addition to kubeadm's manifest.
    var isHarmful: Bool { effect != .waits }

    var finding: String {
        switch effect {
        case .wins:
            "the kubelet runs \(file), not \(original): it starts every file in that folder, and the last by name counts"
        case .waits: "\(file) lies beside \(original), and the kubelet would run it as soon as \(original) is moved"
        case .doubles: "the kubelet runs \(file) besides \(original): it starts every file in that folder"
        }
    }

    /// The findings of all copies in one text; nil if there are none.
    static func finding(_ copies: [ManifestCopy]?) -> String? {
        copies.flatMap { $0.isEmpty ? nil : $0.map(\.finding).joined(separator: "; ") }
    }

    /// The command that moves them away; `folder` is kubeadm's.
    static func remedy(_ copies: [ManifestCopy]?, in folder: String) -> String {
        let paths = (copies ?? []).map { quotedForShell("\(folder)/manifests/\($0.file)") }
        return "mv \(paths.joined(separator: " ")) \(folder)/"
    }

    /// The copies in the section `manifests`; nil if there are none, or if an earlier release recorded no such section.
    static func copies(in output: SectionedOutput) -> [ManifestCopy]? {
        let lines = (try? output.lines("manifests")) ?? []
        let found = copies(
            among: lines.map { line in
                line.split(separator: "\t", omittingEmptySubsequences: false).dropFirst().map(String.init)
            }
        )
        return found.isEmpty ? nil : found
    }

    /// The copies among the lines that `manifests` printed, each without its first column.
    static func copies(among rows: [[String]]) -> [ManifestCopy] {
        let files = rows.filter { $0.count >= 3 }.sorted { $0[0].utf8.lexicographicallyPrecedes($1[0].utf8) }
        return files.compactMap { row in
            let (file, pod, program) = (row[0], row[1], row[2])
            let rivals = files.filter { $0[1] == pod || (!program.isEmpty && $0[2] == program) }
            let own = program.isEmpty ? pod : String(program.prefix { $0 != " " })
            guard let original = rivals.first(where: { $0[0] == "\(own).yaml" }) ?? rivals.first, original[0] != file
            else { return nil }
            guard original[1] == pod else { return ManifestCopy(file: file, original: original[0], effect: .doubles) }
            let last = rivals.last { $0[1] == pod }?[0]
            return ManifestCopy(file: file, original: original[0], effect: last == file ? .wins : .waits)
        }
    }
}

extension ManifestCopy {
    static func obstacle(_ copies: [ManifestCopy]?, on master: HostName, _ paths: ClusterPaths) -> Obstacle? {
        finding(copies).map { Obstacle($0, next: "on \(master): \(remedy(copies, in: paths.kubernetes))").on(master) }
    }
}
