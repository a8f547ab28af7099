import Foundation
import TestSupport
import Testing

/// A cluster whose hosts are all of one kind, apart from lb1, which serves their packages.
struct ClusterOfKind {
    private static let hosts = UpgradeDrill.nodes + NewCluster.members + ["lb2"]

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

    private var creation: [String] { NewCluster.creation(packages: packages) }
    private var packages: String { hasRPMs ? "rpm" : "deb" }

    func makeHostsBare() async throws {
        try await lab.run("reinstall", "lb1")
        try await lab.run(["reinstall", "--kind", kind] + Self.hosts)
    }

    func installOldContainerd(on host: String) async throws {
        try await lab.shell(host, "dnf -q -y install 'containerd.io-1.*'; dnf -q -y versionlock add containerd.io")
    }

    func openFirewalls() async throws {
        try await controller.run(creation, code: 4, saying: "rollbook run firewall-open")
        try await controller.run(["firewall-open", "clients=10.1.2.3/8"], code: 4, saying: "neither an address")
        if hasRPMs {
            try await expectRefusalOfFailedFirewalld()
            // A reload would drop this rule, and the zone of the interface.
            try await lab.shell(
                "worker1",
                "firewall-cmd --add-port=2222/tcp; firewall-cmd --zone=work --add-interface=host0"
            )
            try await controller.run(["firewall-open", clients], code: 4, saying: "permanent (public ports: 2222/tcp)")
            let forward = "forward-port=port=2222:proto=tcp:toport=22"
            try await lab.shell("worker1", "firewall-cmd --remove-port=2222/tcp; firewall-cmd --add-\(forward)")
            try await controller.run(["firewall-open", clients], code: 4, saying: "(public forward-ports: port=2222")
            try await lab.shell("worker1", "firewall-cmd --remove-\(forward)")
            let ssh = "firewalld/services/ssh.xml"
            try await lab.shell("worker1", "sed s/22/2222/ /usr/lib/\(ssh) >/etc/\(ssh)")
            try await controller.run(["firewall-open", clients], code: 4, saying: "(ssh ports: 2222/tcp)")
            try await lab.shell("worker1", "rm /etc/\(ssh)")
            try await controller.run(["firewall-open", clients])
            #expect(try await lab.shell("worker1", "firewall-cmd --get-zone-of-interface=host0") == "work\n")
            try await lab.shell("worker1", "firewall-cmd --permanent --zone=work --change-interface=host0")
        } else {
            try await lab.shell("worker1", "ufw route deny to 10.244.0.0/16")
            try await controller.run(
                ["firewall-open", clients],
                code: 4,
                saying: "denies forwarding for 10.244.0.0/16"
            )
            try await lab.shell("worker1", "ufw route delete deny to 10.244.0.0/16")
            try await controller.run(["firewall-open", clients], killedIn: .eachKind)
        }
        try await controller.expectIdle("firewall-open", clients)
    }

    private func expectRefusalOfFailedFirewalld() async throws {
        let zone = "/etc/firewalld/zones/broken.xml"
        let event = "firewalld on master1 has failed to load its rules"
        try await lab.shell("master1", "echo '<zone' >\(zone); systemctl restart firewalld || :")
        try await controller.run(creation, code: 4, saying: event)
        try await controller.run(["firewall-open", clients, "--on=master1"], code: 4, saying: event)
        try await lab.shell("master1", "rm \(zone); firewall-cmd --reload")
    }

    /// The creation ends with a backup and its proof.
    func create() async throws {
        try await lab.play("old-coredns.sh", on: ["master1"])
        try await controller.run(creation, saying: "backup verified")
        try await new.expectOfUse()
        try await new.expectIngress()
        try await controller.run(["preflight"])
        guard hasFirewalls else { return }
        // The controller is a client, and no host of the cluster.
        let (master, member) = ("\(new.net).11", "\(new.net).\(Lab.topology == .stacked ? 11 : 41)")
        for place in ["\(member)/2379", "\(member)/2380", "\(master)/6443", "\(master)/10250"] {
            let dial = try await controller.bash("timeout 2 bash -c 'exec 3<>/dev/tcp/\(place)'")
            #expect(dial.code != 0, "\(place) is open to strangers")
        }
    }

    /// These hosts lose all that they had, and get the rules for their firewalls.
    func reinstall(_ hosts: [String]) async throws {
        try await lab.run(["reinstall", "--kind", kind] + hosts)
        if hasFirewalls { try await controller.run(["firewall-open", clients]) }
    }

    func moveLastMember() async throws {
        // Health asks for a complete one, and those of the runs below lack a member.
        try await controller.backup()
        try await reinstall(["etcd3"])
        try await controller.health(until: "a leader is back") { !"\($0)".contains("no leader") }
        try await new.moveLastMember { if hasFirewalls { try await controller.run(["firewall-open", clients]) } }
    }

    /// All masters are reinstalled as this kind, and rebuilt from the newest backup.
    func rebuildMasters() async throws {
        try await controller.backup()
        try await reinstall(UpgradeDrill.masters)
        let version = try await lab.shell("worker1", "kubeadm version -o short")
        let minor = version.dropFirst().split(separator: ".").prefix(2).joined(separator: ".")
        let repository = "repository=http://packages.lab/core:/stable:/v\(minor)/\(packages)/"
        let rebuild = ["control-plane-rebuild", "backup=latest", repository]
        let mistyped = try await controller.run(rebuild + ["confirm=prod"], code: 4, saying: "--confirm lab")
        #expect(!"\(mistyped)".contains("rollbook resume"), "\(mistyped)")
        try await controller.run(rebuild + ["confirm=lab"])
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
        let upgrade = ["rolling-upgrade", "version=\(UpgradeDrill.new)", NewCluster.lenient]
        try await controller.run(upgrade, killedIn: .eachKind)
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
