import ClusterModel
import RunEngine

/// `preflight.os`: distribution, architecture, kernel and cgroups are of a kind that Kubernetes, and Rollbook, work on.
///
/// Kubernetes' version is the `kubernetes` parameter, or else the newest of kubelet and kubeadm on the host: kubeadm is the one
/// that is upgraded first, and the one that refuses.
struct CheckOS: PreflightCheck {
    static let name = "os"
    static let title = "Operating system"
    static let summary = "Distribution, kernel and cgroups against the Kubernetes version"
    static let isLasting = true
    @Parameter("the version to check against (default: that of kubelet and kubeadm on the host)") var kubernetes:
        KubernetesVersion?
    /// Set by `node.prepare`: the rules of a version depend on a kubelet's configuration that its host does not have yet.
    var ignoresVersion: Bool?

    static let leastKernel = KernelVersion(major: 4, minor: 19)
    static let refusingOldKernels = KubernetesRelease.refusingOldKernels.map { "1.\($0)" }.joined(separator: " and ")
    /// Source: kubernetes.io "About cgroup v2", requirements.
    static let leastKernelForCgroupV2 = KernelVersion(major: 5, minor: 8)
    /// `uname -m` of what Kubernetes publishes binaries for; 32-bit ones ended with 1.27.
    static let architectures = ["x86_64", "aarch64", "ppc64le", "s390x"]
    /// The oldest release of each distribution whose package tools and systemd Rollbook supports.
    static let oldest = [
        "debian": 11, "ubuntu": 20, "rhel": 8, "centos": 8, "rocky": 8, "almalinux": 8, "ol": 8, "amzn": 2023,
        "sles": 15,
        "opensuse-leap": 15,
    ]

    func facts(on target: StepTarget) -> [FactRequest] { [FactRequest(OperatingSystem(), on: target.name)] }

    /// Load balancers too: packages and services are handled there as well.
    func concerns(_ host: Host, in cluster: Cluster) -> Bool { true }

    func assess(_ facts: any FactReader, on host: Host) async throws -> Assessment {
        let system = try await facts.read(OperatingSystem(), on: host.name)
        let called = system.name.isEmpty ? "the operating system has no name" : system.name
        guard let family = system.family else {
            return .fail("\(called) is of no family that is known: apt, dnf or zypper", remedy: nil)
        }
        guard system.managers.contains(family.program) else {
            return .fail("\(called) has no \(family.program)", remedy: "install \(family.program)")
        }
        guard system.hasSystemd else { return .fail("\(called) was not booted with systemd", remedy: nil) }
        var notes: [String] = []
        if let oldest = Self.oldest[system.id], let major = Int(system.version.prefix { $0.isNumber }), major < oldest {
            notes.append("\(called) is older than release \(oldest), the oldest that Rollbook supports")
        }
        var details = [called, "kernel \(system.kernel)"]
        if host.role != .loadBalancer {
            switch node(system) {
            case .fail(let finding, let remedy): return .fail(finding, remedy: remedy)
            case .warn(let finding, _): notes.append(finding)
            default: break
            }
            details.append("cgroup v\(system.cgroup)")
        }
        return notes.isEmpty ? .ok(details.joined(separator: ", ")) : .warn(notes.joined(separator: "; "))
    }

    /// What matters only where a kubelet runs.
    private func node(_ system: OperatingSystem.Value) -> Assessment {
        guard Self.architectures.contains(system.machine) else {
            return .fail("Kubernetes is not published for \(system.machine)", remedy: nil)
        }
        guard let kernel = KernelVersion(release: system.kernel) else {
            return .warn("the kernel's release \(system.kernel) contains no version")
        }
        let installed = system.versions.compactMap(Self.minor(of:)).max()
        let minor = ignoresVersion == true ? nil : kubernetes?.minor ?? installed
        let version = minor.map { "Kubernetes 1.\($0)" } ?? "Kubernetes"
        var notes: [String] = []
        if kernel < Self.leastKernel {
            let finding = "kernel \(system.kernel) is older than \(Self.leastKernel)"
            if let minor, KubernetesRelease.refusingOldKernels.contains(minor) {
                return .fail("\(finding), which \(version) refuses", remedy: "boot a newer kernel")
            }
            notes.append("\(finding): kubeadm \(Self.refusingOldKernels) refuse it, and later ones warn")
        } else if system.cgroup == 2, kernel < Self.leastKernelForCgroupV2 {
            notes.append("kernel \(system.kernel) is older than \(Self.leastKernelForCgroupV2), needed for cgroup v2")
        }
        if system.cgroup == 1 {
            if let minor, minor >= KubernetesRelease.firstWithoutCgroupV1, !system.kubeletAllowsCgroupV1 {
                return .fail(
                    "cgroup v1, which \(version) refuses",
                    remedy: system.wayToCgroupV2
                )
            }
            notes.append("cgroup v1: Kubernetes refuses it from 1.\(KubernetesRelease.firstWithoutCgroupV1) on")
        }
        return notes.isEmpty ? .ok("") : .warn(notes.joined(separator: "; "))
    }

    /// The minor of `v1.31.14` or `1.31.14`.
    static func minor(of version: String) -> Int? {
        let parts = version.drop { $0 == "v" }.split(separator: ".")
        return parts.count >= 2 && parts[0] == "1" ? Int(parts[1].prefix { $0.isNumber }) : nil
    }
}

/// The first two numbers of a kernel's release.
struct KernelVersion: Comparable, CustomStringConvertible {
    let major: Int
    let minor: Int

    init(major: Int, minor: Int) {
        self.major = major
        self.minor = minor
    }

    /// `5.14.0-503.el9.x86_64`, `6.1.0-28-amd64`.
    init?(release: String) {
        let parts = release.split(separator: ".")
        guard parts.count >= 2, let major = Int(parts[0]), let minor = Int(parts[1].prefix { $0.isNumber }) else {
            return nil
        }
        self.init(major: major, minor: minor)
    }

    static func < (left: Self, right: Self) -> Bool { (left.major, left.minor) < (right.major, right.minor) }

    var description: String { "\(major).\(minor)" }
}

/// What runs below Kubernetes on a host.
struct OperatingSystem: Fact {
    static let name = "host.os"

    init() {}

    /// Distributions that are handled alike.
    enum Family: String, Codable, Sendable, Hashable, CaseIterable {
        case apt, dnf, zypper

        var program: String { self == .apt ? "apt-get" : rawValue }

        /// By what a distribution calls itself and what it says it is like, nearest first.
        init?(ids: [String]) {
            for id in ids {
                switch id {
                case "debian", "ubuntu": self = .apt
                case "rhel", "fedora", "centos", "rocky", "almalinux", "ol", "amzn": self = .dnf
                case "suse", "sles", "opensuse", "opensuse-leap", "opensuse-tumbleweed": self = .zypper
                default: continue
                }
                return
            }
            return nil
        }
    }

    struct Value: Codable, Sendable, Hashable {
        let id: String
        let version: String
        /// The name to display.
        let name: String
        let family: Family?
        let kernel: String
        let machine: String
        /// 2, or 1 for the old hierarchy, alone or beside the new one.
        let cgroup: Int
        /// Which of apt-get, dnf and zypper there are.
        let managers: [String]
        let hasSystemd: Bool
        /// As kubelet and kubeadm on the host say; none on a fresh one.
        let versions: [String]
        let kubeletAllowsCgroupV1: Bool

        var wayToCgroupV2: String {
            family == .dnf
                ? "grubby --update-kernel=ALL --args=systemd.unified_cgroup_hierarchy=1, and restart the host"
                : "add systemd.unified_cgroup_hierarchy=1 to GRUB_CMDLINE_LINUX, update-grub, and restart the host"
        }
    }

    var command: RemoteCommand {
        RemoteCommand(Script.operatingSystem).using(.kubelet, .versions)
    }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        let output = try SectionedOutput(complete: answer)
        var release: [String: String] = [:]
        for line in try output.lines("release") {
            guard let equals = line.firstIndex(of: "=") else { continue }
            release[String(line[..<equals])] = Self.unquoted(line[line.index(after: equals)...])
        }
        let id = release["ID"] ?? ""
        let like = (release["ID_LIKE"] ?? "").split(separator: " ").map(String.init)
        let cgroup = try output.line("cgroup")
        guard !cgroup.isEmpty else { throw IncompleteAnswer(section: "cgroup") }
        return Value(
            id: id,
            version: release["VERSION_ID"] ?? "",
            name: release["PRETTY_NAME"] ?? id,
            family: Family(ids: [id] + like),
            kernel: try output.line("kernel"),
            machine: try output.line("machine"),
            cgroup: cgroup == "cgroup2fs" ? 2 : 1,
            managers: try output.lines("managers"),
            hasSystemd: try output.line("systemd") == "yes",
            versions: try output.rows("versions").compactMap(\.last),
            kubeletAllowsCgroupV1: try output.rows("kubelet").contains { $0 == ["failCgroupV1:", "false"] }
        )
    }

    /// A value of os-release(5): plain, or quoted as a shell reads it.
    static func unquoted(_ text: Substring) -> String {
        guard let quote = text.first, quote == "\"" || quote == "'", text.count >= 2, text.last == quote else {
            return String(text)
        }
        var result = ""
        var isEscaped = false
        for character in text.dropFirst().dropLast() {
            if character == "\\", quote == "\"", !isEscaped {
                isEscaped = true
            } else {
                result.append(character)
                isEscaped = false
            }
        }
        return result
    }
}
