import ClusterModel
import RunEngine

/// `preflight.identity`: a host's identity matches the inventory, now and after the next boot, and no other host shares it.
///
/// Sources: kubernetes.io "Before you begin" (unique hostname, MAC address and product_uuid for every node); RFC 1123 names
/// as Kubernetes checks them for nodes; machine-id(5).
struct CheckIdentity: PreflightCheck {
    static let name = "identity"
    static let title = "Identity"
    static let summary = "Host name, machine id, product_uuid and MACs: valid and unique"
    static let isLasting = true

    func concerns(_ host: Host, in cluster: Cluster) -> Bool { true }

    func sharedFacts(in cluster: Cluster) -> [FactRequest] {
        cluster.hosts.map { FactRequest(MachineIdentity(), on: $0.name) }
    }

    func assess(_ facts: any FactReader, on host: Host) async throws -> Assessment {
        let own = try await facts.read(MachineIdentity(), on: host.name)
        let others = await facts.survey(IdentitySurvey.self)
        var findings = Findings()
        Self.checkMachineID(own, &findings)
        Self.checkName(own, host, facts.cluster, &findings)
        let ownText = findings.text
        Self.checkShared(own, host, others, &findings)
        let report = findings.text + (findings.text == ownText ? "" : others.remark)
        if let first = findings.failures.first { return .fail(report, remedy: first.remedy) }
        guard findings.doubts.isEmpty else { return .warn(report) }
        let missing =
            own.container != nil
            ? "; product_uuid is not compared inside a container"
            : own.comparableProduct == nil ? "; it has no product_uuid to compare" : ""
        let suffix = findings.notes.isEmpty ? "and no other address" : findings.notes.joined(separator: "; ")
        return .ok("\(own.hostname), as in the inventory, \(suffix)\(missing)\(others.remark)")
    }

    private struct Findings {
        var failures: [(text: String, remedy: String)] = []
        var doubts: [String] = []
        /// Findings that need no action.
        var notes: [String] = []

        var text: String { (failures.map(\.text) + doubts + notes).joined(separator: "; ") }

        /// Records a failure if the host is not in use yet; for a host that already works, only a warning.
        mutating func tell(_ text: String, _ remedy: String, isInUse: Bool) {
            if isInUse { doubts.append("\(text): \(remedy)") } else { failures.append((text, remedy)) }
        }
    }

    private static func rename(_ host: Host) -> String { "hostnamectl set-hostname \(host.name)" }

    private static func checkMachineID(_ own: MachineIdentity.Value, _ findings: inout Findings) {
        if !isMachineID(own.machineID) {
            findings.failures.append(
                (
                    own.machineID.isEmpty ? "there is no machine id" : "'\(own.machineID)' is not a valid machine id",
                    "rm -f /etc/machine-id && systemd-machine-id-setup && reboot"
                )
            )
        } else if own.isMachineIDTransient {
            findings.tell(
                "its machine id is in memory only, so it changes at the next boot",
                "systemd-machine-id-commit",
                isInUse: own.hasJoined
            )
        }
    }

    /// The kubelet makes the host's name lower case; a node that has joined may have got its name from `--hostname-override`.
    private static func checkName(
        _ own: MachineIdentity.Value,
        _ host: Host,
        _ cluster: Cluster,
        _ findings: inout Findings
    ) {
        let name = own.nodeName ?? own.hostname.lowercased()
        guard !host.isNode || isNodeName(name) else {
            findings.failures.append(
                ("'\(name)' cannot be the name of a node (letters, digits, '-' and '.', not localhost)", rename(host))
            )
            return
        }
        if !host.isCalled(name) { checkOtherName(name, own, host, cluster, &findings) }
        guard own.nodeName == nil else { return }
        if own.staticName.isEmpty {
            findings.doubts.append(
                "it is called \(own.hostname), but /etc/hostname does not say so: after the next boot it is called whatever "
                    + "DHCP or the cloud says"
            )
        } else if own.staticName.lowercased() != own.hostname.lowercased() {
            findings.tell(
                "it is called \(own.hostname), but \(own.staticName) after the next boot",
                "hostnamectl set-hostname \(own.hostname)",
                isInUse: !host.isNode
            )
        }
    }

    private static func checkOtherName(
        _ name: String,
        _ own: MachineIdentity.Value,
        _ host: Host,
        _ cluster: Cluster,
        _ findings: inout Findings
    ) {
        let finding = "it calls itself \(own.nodeName ?? own.hostname), the inventory \(host.name)"
        if let other = cluster.host(called: name) {
            findings.failures.append(
                (
                    "it calls itself \(other.name), which is another host of the inventory",
                    "compare the addresses of \(host.name) and \(other.name) in the inventory"
                )
            )
        } else if name.hasPrefix(host.name.text.lowercased() + ".") || !host.isNode {
            findings.doubts.append(finding)
        } else if own.hasJoined {
            findings.doubts.append("\(finding); it has joined a cluster, so change the inventory, not the host")
        } else {
            findings.failures.append((finding, rename(host)))
        }
    }

    /// Finds identifiers that the host shares with another host.
    ///
    /// Cheap boards all have their vendor's product_uuid, which cannot be changed. Kubernetes itself only passes it on.
    private static func checkShared(
        _ own: MachineIdentity.Value,
        _ host: Host,
        _ others: IdentitySurvey,
        _ findings: inout Findings
    ) {
        func sharing(_ what: String, _ identifier: IdentitySurvey.Identifier) -> (text: String, isInUse: Bool)? {
            guard let owners = others.owners[identifier], let names = owners.others(than: host.name) else { return nil }
            return ("the \(what) is also that of \(names)", owners.areInUse)
        }
        if let found = sharing("host name \(own.hostname)", .hostname(own.hostname.lowercased())) {
            findings.tell(found.text, rename(host), isInUse: found.isInUse)
        }
        if let found = sharing("machine id \(own.machineID)", .machineID(own.machineID)) {
            findings.tell(
                found.text,
                "on the copy, drained first if it has joined: rm -f /etc/machine-id /var/lib/dbus/machine-id && systemd-machine-id-setup && reboot",
                isInUse: found.isInUse
            )
        }
        if let product = own.comparableProduct,
            let found = sharing("product_uuid \(product)", .product(product))
        {
            if found.isInUse {
                findings.notes.append(found.text)
            } else {
                findings.doubts.append(
                    "\(found.text): Kubernetes works with it, unless a CSI driver or similar identifies machines by it"
                )
            }
        }
        for nic in own.nics {
            guard let found = sharing("MAC of \(nic.name) \(nic.address)", .mac(nic.address)) else { continue }
            findings.tell(
                found.text,
                "give the copied virtual machine a MAC of its own in the hypervisor",
                isInUse: found.isInUse
            )
        }
    }

    /// Source: machine-id(5): 32 lower-case hexadecimal digits, not all zero.
    static func isMachineID(_ text: String) -> Bool {
        let digits = text.utf8
        guard digits.count == 32, digits.contains(where: { $0 != UInt8(ascii: "0") }) else { return false }
        return digits.allSatisfy { (0x30...0x39).contains($0) || (0x61...0x66).contains($0) }
    }

    /// RFC 1123 as Kubernetes' `IsDNS1123Subdomain` has it, with each label no longer than DNS takes.
    static func isNodeName(_ name: String) -> Bool {
        guard (1...253).contains(name.utf8.count), name != "localhost", !name.hasPrefix("localhost.") else {
            return false
        }
        return name.split(separator: ".", omittingEmptySubsequences: false).allSatisfy { label in
            guard (1...63).contains(label.utf8.count), label.first != "-", label.last != "-" else { return false }
            return label.utf8.allSatisfy {
                (0x30...0x39).contains($0) || (0x61...0x7A).contains($0) || $0 == UInt8(ascii: "-")
            }
        }
    }
}

/// Everything by which a machine is distinguished from another.
struct MachineIdentity: Fact {
    static let name = "host.machine"

    init() {}

    struct NIC: Codable, Sendable, Hashable {
        let name: String
        let address: String
    }

    struct Value: Codable, Sendable, Hashable {
        let hostname: String
        /// From `/etc/hostname`; empty when something else names the host at boot.
        let staticName: String
        let machineID: String
        /// The id was generated at boot and exists only in memory, mounted over the file.
        let isMachineIDTransient: Bool
        let product: String
        /// The kind of container it is; nil for a machine.
        let container: String?
        /// Physical ones: those with a device.
        let nics: [NIC]
        /// It has a kubelet's kubeconfig.
        let hasJoined: Bool
        /// The node name from the kubelet's flags; nil if the kubelet uses the host name.
        let nodeName: String?

        /// A container shows the UUID of the machine it runs on; firmware without one says only zeros or only `f`.
        var comparableProduct: String? {
            let digits = Set(product.filter { $0 != "-" })
            return container == nil && digits.count > 1 && digits.allSatisfy(\.isHexDigit) ? product : nil
        }
    }

    /// Only root can read product_uuid.
    var command: RemoteCommand {
        RemoteCommand(Script.machineIdentity, as: .root).using(.kubelet)
    }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        let output = try SectionedOutput(complete: answer)
        let hostname = try output.line("hostname")
        guard !hostname.isEmpty else { throw IncompleteAnswer(section: "hostname") }
        return Value(
            hostname: hostname,
            staticName: try output.line("static"),
            machineID: try output.line("machine-id"),
            isMachineIDTransient: Int(try output.line("transient")) ?? 0 > 0,
            product: try output.line("product").lowercased(),
            container: try output.lines("container").first,
            nics: try output.rows("nics").filter { $0.count == 2 && $0[1].contains { $0 != "0" && $0 != ":" } }
                .map { NIC(name: $0[0], address: $0[1].lowercased()) },
            hasJoined: try !output.lines("joined").isEmpty,
            // Recordings from earlier releases have no such section.
            nodeName: (try? output.lines("node"))?.first?.lowercased()
        )
    }

    /// Not bound: no change is based on this fact, and each host reads it from all hosts, so a plan would grow quadratically.
    func bound(_ value: Value) throws -> JSONValue? { nil }
}
