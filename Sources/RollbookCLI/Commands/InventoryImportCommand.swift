import ArgumentParser
import ClusterModel
import ClusterSteps
import FoundationEssentials
import Manifests
import SystemPackage

/// `inventory import FILE`: converts an Ansible or Kubespray inventory, and lists on stderr what was not imported.
struct InventoryImportCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "import",
        abstract: "Make an inventory from an Ansible or Kubespray one; contacts no host.",
        discussion: """
            Groups become roles: kube_control_plane or masters; kube_node or workers; etcd; loadbalancers, haproxy or lb;
            bastion is the jump host. Also imports address, port, user, key and jump hosts, and from Kubespray's variables the
            cluster's name, the API's load balancer and the address ranges. Variables have the values that ansible-inventory
            shows, including group_vars and host_vars beside the file. Other variables are listed; from Kubespray's
            files, only those that matter.
            """
    )

    @Argument(help: "An Ansible inventory, INI or YAML (hosts.ini, hosts.yaml).") var file: String
    @Option(name: .customLong("id"), help: "The cluster's id (else cluster_name, or a unique one).")
    var id: String?
    @Option(name: .shortAndLong, help: "File to write; it must not exist (else standard output).") var output: String?

    func run() throws {
        var source = try AnsibleInventory(try Self.read(file), from: file)
        source.addGroupsOfKubespray()
        try AnsibleVariableFiles(beside: file, names: Self.names).add(to: &source, read: Self.read)
        let imported = try ImportedInventory(source, id: id, from: file)
        if let output {
            guard !FileManager.default.fileExists(atPath: output) else {
                throw OperatorMessage(
                    .usage,
                    at: output,
                    "already exists",
                    state: "Nothing was written",
                    next: "name another file, or move this one away"
                )
            }
            try ReportFile(output).write(imported.text)
        } else {
            try Terminal.machineAnswer(imported.text)
        }
        for line in imported.changed { _ = Terminal.error("changed: \(line)") }
        for line in imported.leftOut { _ = Terminal.error("not carried over: \(line)") }
        let count = counted(imported.hostCount, "host")
        let next =
            output.map { "rollbook inventory check \($0.asShellWord)" }
            ?? "rollbook inventory import \(file.asShellWord) --output inventory.yaml"
            + (id.map { " --id \($0.asShellWord)" } ?? "")
        _ = Terminal.error("\(count), \(counted(imported.leftOut.count, "thing")) not carried over. Next: \(next)")
    }

    /// Accepts an empty file, which ManifestFile would refuse with advice that fits only Rollbook's own files.
    private static func read(_ path: String) throws(OperatorMessage) -> [UInt8] {
        let status = try? Stat(FilePath(path), followTargetSymlink: true)
        let isEmpty = status?.type == .regular && status?.size == 0
        return isEmpty ? [] : try ManifestFile.read(path)
    }

    /// The entries of a folder; nil if the path is not a folder.
    private static func names(in folder: String) -> [String]? {
        try? FileManager.default.contentsOfDirectory(atPath: folder)
    }
}
