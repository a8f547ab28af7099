import Foundation
import TestSupport
import Testing

/// A cluster whose hosts are all of one kind, apart from lb1, which serves their packages.
struct ClusterOfKind {
    private static let hosts = UpgradeDrill.nodes + ["lb2"]

    private let lab = Lab.here
    private let new: NewCluster
    private let kind: String

    init(_ kind: String) throws {
        self.kind = kind
        new = try NewCluster()
    }

    /// The one that an earlier test of the suite has made.
    static func running() async throws -> Self {
        let kind = try await Lab.here.shell("master1", "cat /etc/lab-kind").trimmingCharacters(in: .newlines)
        return try Self(kind)
    }

    var controller: Controller { new.controller }
    private var hasRPMs: Bool { kind.hasPrefix("rhel") }
    private var hasFirewalls: Bool { kind != "newer" }
    private var clients: String { "clients=\(new.net).1" }

    private var creation: [String] {
        NewCluster.creation().map { hasRPMs ? $0.replacing("/deb/", with: "/rpm/") : $0 }
    }

    func makeHostsBare() async throws {
        try await lab.run("reinstall", "lb1")
        try await lab.run(["reinstall", "--kind", kind] + Self.hosts)
        try await lab.play("old-coredns.sh", on: ["master1"])
    }

    func installOldContainerd(on host: String) async throws {
        try await lab.shell(host, "dnf -q -y install 'containerd.io-1.*'; dnf -q -y versionlock add containerd.io")
    }

    func openFirewalls() async throws {
        try await controller.run(creation, code: 4, saying: "rollbook run firewall-open")
        try await controller.run(["firewall-open", "clients=10.1.2.3/8"], code: 4, saying: "neither an address")
        if hasRPMs {
            // A reload would drop this rule, and the zone of the interface.
            try await lab.shell(
                "worker1",
                "firewall-cmd --add-port=2222/tcp; firewall-cmd --zone=work --add-interface=host0"
            )
            try await controller.run(["firewall-open", clients], code: 5, saying: "are not its permanent ones")
            try await controller.abandonLast()
            try await lab.shell("worker1", "firewall-cmd --remove-port=2222/tcp")
            try await controller.run(["firewall-open", clients])
            #expect(try await lab.shell("worker1", "firewall-cmd --get-zone-of-interface=host0") == "work\n")
            try await lab.shell("worker1", "firewall-cmd --permanent --zone=work --change-interface=host0")
        } else {
            try await controller.run(["firewall-open", clients])
        }
        try await controller.expectIdle("firewall-open", clients)
    }

    /// The creation ends with a backup and its proof.
    func create() async throws {
        try await controller.run(creation, saying: "backup proven")
        try await new.expectOfUse()
        try await new.expectIngress()
        try await controller.run(["preflight"])
        guard hasFirewalls else { return }
        // The controller is a client, and no host of the cluster.
        for port in [2379, 6443, 10250] {
            let dial = try await controller.bash("timeout 2 bash -c 'exec 3<>/dev/tcp/\(new.net).11/\(port)'")
            #expect(dial.code != 0, "\(port) of master1 is open to strangers")
        }
    }

    /// The host is removed, reinstalled as that kind, and joined.
    func rejoin(_ host: String, as kind: String) async throws {
        try await controller.run(["node-remove", "host=\(host)"])
        try await lab.run("reinstall", "--kind", kind, host)
        if hasRPMs { try await installOldContainerd(on: host) }
        if hasFirewalls {
            try await controller.run(["node-join", NewCluster.lenient], code: 4, saying: "does not let 10250/tcp")
            try await controller.run(["firewall-open", clients])
        }
        try await controller.run(["node-join", NewCluster.lenient], saying: "\(host) joined")
        try await controller.waitUntilWell()
    }

    func upgrade() async throws {
        try await controller.run(["rolling-upgrade", "version=\(UpgradeDrill.new)", NewCluster.lenient])
        try await UpgradeDrill.expectNodes(at: UpgradeDrill.new)
    }

    /// Each gets its security update and no other, and is rebooted.
    func patch(_ hosts: [String]) async throws {
        let boot = "cat /proc/sys/kernel/random/boot_id"
        var boots: [String: String] = [:]
        for host in hosts { boots[host] = try await lab.shell(host, boot) }
        try await lab.play(hasRPMs ? "security-rpms.sh" : "security-updates.sh", on: hosts, "reboot")
        try await controller.run(["host-maintenance", "--on=" + hosts.joined(separator: ":")])
        for host in hosts {
            let versions =
                hasRPMs
                ? "rpm -q --qf '%{VERSION}' linux-firmware lab-held lab-plain"
                : "for name in lab-kernel lab-held; do dpkg-query -W -f '${Version}' $name; done"
            #expect(try await lab.shell(host, versions) == (hasRPMs ? "211" : "21"), "\(host)")
            #expect(try await lab.shell(host, boot) != boots[host], "\(host) was not rebooted")
        }
        try await controller.expectIdle("host-maintenance", "--on=" + hosts.joined(separator: ":"))
        try await controller.waitUntilWell()
        try await new.expectIngress()
    }
}
