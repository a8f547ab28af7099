import Foundation
import TestSupport
import Testing

/// A cluster that `cluster-create` makes of the lab's hosts, with the ingress of the founding documents.
struct NewCluster {
    /// The lab's hosts cannot read their kernel's configuration.
    static let lenient = "ignorePreflightErrors=SystemVerification"
    static let members = Lab.topology == .stacked ? [] : ["etcd1", "etcd2", "etcd3"]
    /// The jump host comes first.
    static let hosts = ["lb1", "lb2"] + UpgradeDrill.nodes + members

    private let lab = Lab.here
    let controller: Controller
    /// The first three numbers of the hosts' addresses.
    let net: String

    init() throws {
        controller = try Controller()
        let inventory = text(of: controller.inventory)
        net = String(try #require(inventory.firstMatch(of: /vip: ([0-9.]+)\.100/)).1)
        let ingress = "  - { port: 80, nodePort: 30080, check: /healthz }\n  - { port: 443, nodePort: 30443 }\n"
        try controller.write(inventory + "ingress:\n" + ingress, to: "inventory.yaml")
    }

    /// The runbook and its inputs.
    static func creation(settings: String = Lab.here.scene("first-settings.yaml"), packages: String = "deb") -> [String]
    {
        [
            "cluster-create", "version=\(Lab.version)", "network=\(Lab.here.scene("network.yaml"))", lenient,
            "settings=\(settings)", "repository=http://packages.lab/core:/stable:/v\(Lab.minor())/\(packages)/",
        ] + Lab.imageTags
    }

    func makeHostsBare() async throws {
        try await lab.run(["reinstall", "--bare"] + Self.hosts)
        try await lab.play("old-coredns.sh", on: ["master1"])
    }

    func editInventory(_ edit: (String) -> String) throws {
        try controller.write(edit(text(of: controller.inventory)), to: "inventory.yaml")
    }

    /// `health` and `advise` have nothing to say, and CoreDNS is on two nodes.
    func expectOfUse() async throws {
        try await controller.waitUntilWell()
        #expect(try await controller.remarks() == [:])
        let pods = "-n kube-system get pods --selector=k8s-app=kube-dns --no-headers -o custom-columns=N:.spec.nodeName"
        #expect(Set(try await lab.kubectl(pods).split(separator: "\n")).count > 1)
    }

    /// The value of a new Secret, as etcd stores it.
    func storedSecret() async throws -> String {
        try await lab.kubectl("create secret generic stored --from-literal=word=planted-in-the-clear")
        return try await controller.bash(
            "\(lab.tool) etcdctl get /registry/secrets/default/stored --print-value-only | tr -cd '[:print:]'",
            environment: ProcessInfo.processInfo.environment
        ).output
    }

    /// Starts servers behind the node ports, and waits until both ports of the VIP lead to them.
    func expectIngress() async throws {
        try await lab.apply("ingress.yaml")
        for port in [80, 443] {
            let request = "curl -sf --noproxy '*' -m 3 --retry 60 --retry-delay 2 --retry-all-errors"
            let answer = try await controller.bash(
                "\(request) http://\(net).100:\(port)/healthz",
                deadline: .seconds(320)
            )
            #expect(answer.output == "ok\n", "\(answer)")
        }
    }

    /// etcd3, which was reinstalled, leaves etcd and comes back at another address; `whenMoved` runs once the inventory has that.
    func moveLastMember(whenMoved: () async throws -> Void = {}) async throws {
        try await controller.run(["etcd-member-remove", "host=etcd3"])
        // The new address comes first, as on a new host: members check where their peers connect from.
        let (old, moved) = ("\(net).43", "\(net).44")
        try await lab.shell(
            "etcd3",
            """
            ip address flush dev host0 scope global; ip address add \(moved)/24 dev host0; ip address add \(old)/24 dev host0
            ip route replace default via \(net).1
            """
        )
        try editInventory { $0.replacing("address: \(old)", with: "address: \(old), clusterAddress: \(moved)") }
        try await whenMoved()
        try await controller.run(["etcd-host-replace", "host=etcd3"])
        // As if that run had been abandoned before the last master.
        let manifest = "/etc/kubernetes/manifests/kube-apiserver.yaml"
        try await lab.shell(
            "master3",
            "sed s/\(moved)/\(old)/ \(manifest) >/run/old; cp /run/old \(manifest); sleep 45"
        )
        try await controller.waitUntilWell()
        try await controller.run(["etcd-endpoints"], killedIn: .eachKind)
        #expect(try await lab.kubectl("-n kube-system get configmap kubeadm-config -o yaml").contains(moved))
        for master in UpgradeDrill.masters {
            let flag = try await lab.shell(
                master,
                "grep etcd-servers /etc/kubernetes/manifests/kube-apiserver.yaml"
            )
            #expect(flag.contains(moved) && !flag.contains(old))
        }
        try await controller.waitUntilWell()
    }

    /// All hosts lose their power at once, and the cluster comes back with its data and without help.
    func expectToSurviveBlackout() async throws {
        try await lab.kubectl("create configmap before-the-blackout")
        // The hosts' disks are folders of this machine, so nothing that was written is lost with them.
        for host in Self.hosts { try await lab.run("fault", "power", "off", host) }
        let took = try await ContinuousClock().measure {
            for host in Self.hosts { try await lab.run("fault", "power", "on", host) }
            try await expectIngress()
            try await controller.waitUntilWell()
        }
        print("rollbook: well again \(took.components.seconds) s after all hosts got their power back")
        try await lab.kubectl("get configmap before-the-blackout")
    }
}
