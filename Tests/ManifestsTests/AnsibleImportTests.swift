import TestSupport
import ClusterModel
import Foundation
import Testing

@testable import Manifests

@Suite("Inventories of Ansible and Kubespray")
struct AnsibleImportTests {
    private func imported(_ text: String, id: String? = nil) throws -> ImportedInventory {
        try ImportedInventory(try AnsibleInventory(Array(text.utf8), from: "hosts"), id: id, from: "hosts")
    }

    private func fixture(_ name: String) throws -> ImportedInventory {
        let folder = URL(filePath: #filePath).deletingLastPathComponent().appending(path: "Fixtures/ansible")
        return try imported(String(contentsOf: folder.appending(path: name), encoding: .utf8))
    }

    private func loaded(_ imported: ImportedInventory) throws -> Cluster {
        try InventoryLoader.load(Array(imported.text.utf8), path: "inventory.yaml", context: .sample).cluster
    }

    @Test("Kubespray's INI: roles, addresses inside and outside, ports, jump hosts, ranges")
    func ini() throws {
        let result = try fixture("kubespray.ini")
        let cluster = try loaded(result)
        #expect(cluster.id.text.wholeMatch(of: /cluster-[0-9a-f]{6}/) != nil, "most clusters are called cluster.local")
        #expect(cluster.hosts(in: .master).map(\.name.text) == ["node1", "node2", "node3"])
        #expect(
            cluster.hosts(in: .worker).map(\.name.text) == ["node4"],
            "a master that is a worker too stays a master"
        )
        #expect(cluster.topology == .stacked && cluster.hosts(in: .etcd).isEmpty)
        #expect(cluster.networks.pods == "10.233.64.0/18" && cluster.networks.services == "10.233.0.0/18")
        let first = try #require(cluster.hosts.first)
        #expect(first.ssh.address == "95.54.0.12" && first.clusterAddress == "10.3.0.1" && first.ssh.user == "kube")
        #expect(cluster.hosts[2].ssh.port == 2222)
        #expect(cluster.hosts[3].ssh.jump.map(\.name) == ["ops@bastion.example:22"])
    }

    @Test("a host that is a worker only through a group of all nodes is named")
    func groupOfAllNodes() throws {
        let result = try imported(
            """
            [master]
            m1 ansible_host=10.0.0.1
            [other_masters]
            m2 ansible_host=10.0.0.2
            [workers]
            w1 ansible_host=10.0.0.3
            [nodes:children]
            master
            other_masters
            workers
            """,
            id: "prod"
        )
        #expect(result.changed.count == 1)
        #expect(
            result.changed.first?.hasPrefix("host m2: is written as a worker, because its group other_masters") == true
        )
    }

    @Test("what does not come along is said, and a password is never repeated")
    func leftOut() throws {
        let left = try fixture("kubespray.ini").leftOut
        #expect(left.contains("etcd_member_name=etcd1 of host node1"))
        #expect(left.contains("group of workers: node3 has a role already"))
        #expect(left.contains("host spare: is in no group that is a role"))
        #expect(left.contains { $0.contains("ansible_ssh_pass of host node3: passwords are not carried over") })
        #expect(!left.joined().contains("s e#cret"))
        #expect(left.contains("no VIP: give cluster.vip, if there is one"))
    }

    @Test("variables of groups that have no place here are listed as those of hosts are, those of files by their names")
    func leftOutOfGroups() throws {
        let text = """
            [masters]
            m1
            [masters:vars]
            kube_proxy_mode=ipvs
            vault_Token=s3cr3t
            cluster_name=elsewhere
            s3_access_key=s3cr3t
            http_proxy=http://me:s3cr3t@proxy:3128
            [all:vars]
            ansible_user=ops
            cluster_name=here
            """
        var source = try AnsibleInventory(Array(text.utf8), from: "hosts")
        let file = "kube_network_plugin: calico\nregistry_pass: s3cr3t\nkube_pods_subnet: 10.1.0.0/16\n"
        try source.addFile(Array(file.utf8), from: "group_vars/all.yml", of: .group("all"))
        try source.addFile(Array("$ANSIBLE_VAULT;1.1;AES256\n61".utf8), from: "group_vars/v.yml", of: .group("all"))
        let result = try ImportedInventory(source, id: nil, from: "hosts")
        #expect(
            result.leftOut == [
                "group_vars/all.yml: kube_network_plugin, registry_pass",
                "group_vars/v.yml: is encrypted with ansible-vault",
                "http_proxy of group masters",
                "kube_proxy_mode=ipvs of group masters",
                "s3_access_key of group masters",
                "vault_Token of group masters: passwords are not carried over; see becomePasswordFile and identityFile",
                "no VIP: give cluster.vip, if there is one",
            ]
        )
        let cluster = try loaded(result)
        #expect(cluster.id.text == "elsewhere", "as a playbook on the masters sees it")
        #expect(cluster.networks.pods == "10.1.0.0/16")
    }

    @Test("YAML with an etcd of its own, a VIP, load balancers, a template and a proxy command")
    func yaml() throws {
        let result = try fixture("kubespray.yaml")
        let cluster = try loaded(result)
        #expect(cluster.id.text == "prod-west")
        #expect(cluster.topology == .external && cluster.hosts(in: .etcd).map(\.name.text) == ["db-1"])
        #expect(cluster.vip == "192.0.2.100" && cluster.loadBalancerPort == 8443 && cluster.apiPort == 6443)
        let balancer = try #require(cluster.hosts(in: .loadBalancer).first)
        #expect(balancer.ssh.jump.map(\.name) == ["ops@jump.example"])
        #expect(cluster.hosts.first { $0.name.text == "cp-c" }?.ssh.user == "root")
        #expect(cluster.hosts(in: .worker).first?.clusterAddress == "192.0.2.21")
        #expect(result.leftOut.contains { $0.contains("'{{ lookup('env', 'W1') }}' is a template") })
        #expect(result.leftOut.contains { $0.contains("node_labels of host cp-c") })
    }

    /// An inventory, and what the cluster is then: `NAME USER@ADDRESS:PORT as ADDRESS ROLES via HOPS`.
    static let situations: [(what: String, text: String, hosts: [String])] = [
        (
            "the address that Kubespray gives other hosts is access_ip, else ip",
            "[masters]\na ansible_host=1.0.0.1 ip=2.0.0.1 access_ip=3.0.0.1\nb ansible_host=1.0.0.2 ip=2.0.0.2\nc ansible_host=1.0.0.3\n",
            [
                "a op@1.0.0.1:22 as 3.0.0.1 master via []", "b op@1.0.0.2:22 as 2.0.0.2 master via []",
                "c op@1.0.0.3:22 as 1.0.0.3 master via []",
            ]
        ),
        (
            "a bastion is the way to all others",
            "[bastion]\njump ansible_host=9.0.0.7 ansible_user=deploy ansible_port=2222\n[masters]\na ansible_host=1.0.0.1\n",
            ["a op@1.0.0.1:22 as 1.0.0.1 master via [\"deploy@9.0.0.7:2222\"]"]
        ),
        (
            "a bastion that has a role is named, and reached directly",
            "[bastion]\nlb\n[lbs]\nlb ansible_host=1.0.0.9\n[masters]\na ansible_host=1.0.0.1\n",
            ["a op@1.0.0.1:22 as 1.0.0.1 master via [\"lb\"]", "lb op@1.0.0.9:22 as 1.0.0.9 loadBalancer via []"]
        ),
        (
            "old names are read; of both Ansible takes the old one",
            "[kube-master]\na ansible_ssh_host=1.0.0.1 ansible_host=1.0.0.2 ansible_ssh_user=core ansible_ssh_port=23\n",
            ["a core@1.0.0.1:23 as 1.0.0.1 master via []"]
        ),
        (
            "two masters and three members of etcd",
            "[masters]\na ansible_host=1.0.0.1\nb ansible_host=1.0.0.2\n[kube_node]\nb\nc ansible_host=1.0.0.3\n[etcd]\na\nb\nc\n",
            [
                "a op@1.0.0.1:22 as 1.0.0.1 master, etcd via []", "b op@1.0.0.2:22 as 1.0.0.2 master, etcd via []",
                "c op@1.0.0.3:22 as 1.0.0.3 worker, etcd via []",
            ]
        ),
        (
            "masters that stand in etcd under other names are the same machines",
            "[masters]\na ansible_host=1.0.0.1\n[etcd]\netcd-1 ansible_host=1.0.0.1\n[lb]\nlb1 ansible_host=1.0.0.1\n",
            ["a op@1.0.0.1:22 as 1.0.0.1 master, loadBalancer via []"]
        ),
        (
            "names become those of nodes; the address stays",
            "[masters]\nNUC-1 ansible_host=1.0.0.1\nk8s_m3\nk8s-m3 ansible_host=1.0.0.3\nall ansible_host=1.0.0.4\n",
            [
                "nuc-1 op@1.0.0.1:22 as 1.0.0.1 master via []", "k8s-m3 op@k8s_m3:22 as k8s_m3 master via []",
                "k8s-m3-2 op@1.0.0.3:22 as 1.0.0.3 master via []", "all-2 op@1.0.0.4:22 as 1.0.0.4 master via []",
            ]
        ),
        (
            "a variable that is only the name of another one is that",
            "[masters]\na ansible_host='{{ ip }}' ip=1.0.0.1 ansible_user='{{ who.name }}' who=\"{'name': 'x@corp'}\"\n",
            ["a x@corp@1.0.0.1:22 as 1.0.0.1 master via []"]
        ),
        (
            "of two groups at one depth the last in the alphabet wins",
            "[zone]\na\n[masters]\na ansible_host=1.0.0.1\n[zone:vars]\nansible_user=z\nansible_port=2200\n[masters:vars]\nansible_user=m\n",
            ["a z@1.0.0.1:2200 as 1.0.0.1 master via []"]
        ),
        (
            "what ansible-inventory --list prints is an inventory, too",
            #"{"_meta": {"hostvars": {"a": {"ansible_host": "1.0.0.1"}}}, "all": {"children": ["masters"]}, "masters": {"hosts": ["a"]}}"#,
            ["a op@1.0.0.1:22 as 1.0.0.1 master via []"]
        ),
    ]

    @Test("what people's inventories say", arguments: situations)
    func situation(_ item: (what: String, text: String, hosts: [String])) throws {
        let cluster = try loaded(imported(item.text))
        let found = cluster.hosts.map { host in
            "\(host.name) \(host.ssh.user)@\(host.ssh.address):\(host.ssh.port) as \(host.clusterAddress)"
                + " \(host.roles.map(\.rawValue).joined(separator: ", ")) via \(host.ssh.jump.map(\.name))"
        }
        #expect(found == item.hosts, "\(item.what)")
    }

    @Test("what is called or written otherwise is told")
    func changed() throws {
        let text = "[masters]\nNUC_1 ansible_host=1.0.0.1\nb\n[etcd]\ndb ansible_host=1.0.0.1\n"
        #expect(
            try imported(text, id: "The Lab").changed == [
                "host NUC_1: is called nuc-1 here, as Kubernetes would",
                "host db: has the address of NUC_1, and is written as that",
                "cluster 'The Lab': is called the-lab here",
            ]
        )
    }

    @Test("the load balancers' port, folders and ranges of Kubespray; what cannot be is told")
    func cluster() throws {
        let text = """
            all:
              vars:
                kube_apiserver_port: 6443
                loadbalancer_apiserver: { address: 10.20.0.100, port: 443 }
                kube_pods_subnet: 10.233.64.0/18,fd85::/112
                kube_service_addresses: 10.233.0.1/18
                etcd_data_dir: /data/etcd
                kube_config_dir: /etc/kubernetes
                kube_cert_dir: "{{ kube_config_dir }}/ssl"
              children:
                masters: { hosts: { "m[1:3]": { ansible_user: ops } } }
            """
        let result = try imported(text)
        let cluster = try loaded(result)
        #expect(cluster.apiPort == 6443 && cluster.loadBalancerPort == 443 && cluster.vip == "10.20.0.100")
        #expect(cluster.networks.pods == "10.233.64.0/18" && cluster.networks.services == "10.233.0.0/18")
        #expect(cluster.paths.etcdData == "/data/etcd")
        #expect(cluster.hosts.map(\.name.text) == ["m1", "m2", "m3"])
        for part in ["kube_pods_subnet=", "kube_service_addresses=", "kube_cert_dir of host m1: '{{"] {
            #expect(result.leftOut.contains { $0.hasPrefix(part) }, "\(part)")
        }
        let own = try imported(
            "[all:vars]\nloadbalancer_apiserver={'address': '1.0.0.1'}\n[masters]\na ansible_host=1.0.0.1\n"
        )
        #expect(try loaded(own).vip == nil && own.leftOut.contains { $0.contains("is the address of a, and no VIP") })
    }

    @Test(
        "jump hosts in whichever way ssh takes them",
        arguments: [
            ("-J a@b,c@d:2", ["a@b", "c@d:2"]), ("-o ProxyJump=a@b", ["a@b"]), ("-oProxyJump=a@b -J x@y", ["a@b"]),
            (#"-o ProxyCommand="ssh -W %h:%p -q -p 2222 a@b""#, ["a@b:2222"]),
            (#"-o StrictHostKeyChecking=no -o ProxyCommand="ssh a@b -W %h:%p -p 2222""#, ["a@b:2222"]),
            (#"-o 'ProxyCommand ssh -qW %h:%p -l a -oPort=3 b'"#, ["a@b:3"]),
            (#"-o ProxyCommand="/usr/bin/ssh -i k -J x@y a@b nc %h %p""#, ["x@y", "a@b"]),
            (#"-o ProxyCommand="ssh -W %h:%p -o 'ProxyCommand=ssh -W %h:%p x@y' a@b""#, ["x@y", "a@b"]),
            ("-o ProxyJump=none", []), ("-o ProxyCommand='nc -X 5 -x p:1 %h %p'", []),
            ("-o ProxyCommand='ssh a@b uptime'", []),
            ("-o ProxyCommand=", []), ("-J", []), ("-o", []), ("", []),
        ]
    )
    func jumps(arguments: String, hops: [String]) {
        let found = SSHArguments(shellWords(arguments) ?? []).jump.map { hop in
            (hop.user.map { $0 + "@" } ?? "") + hop.address + (hop.port.map { ":\($0)" } ?? "")
        }
        #expect(found == hops)
    }

    @Test("a group without a role's name is refused with the names that are there")
    func noMasters() {
        #expect { try imported("[web]\na\n[db]\nb\n") } throws: { error in
            let message = error as? OperatorMessage
            return message?.code == .invalidInput && "\(error)".contains("web, db")
        }
    }

    @Test(
        "what is broken is refused, as by Ansible",
        arguments: [
            "[masters\na\n", "[masters]\na b\n", "[masters]\nm[1:x]\n", "[masters]\nm[1:99999999]\n",
            "[masters]\na 'b\n",
            "[masters:odd]\na\n", "[masters]\na\n[x:vars]\nb=1\n", "[masters]\na\n[x:children]\ny\n",
            "[masters]\na\n[masters:children]\nb\n[b:children]\nmasters\n", "plugin: aws_ec2\n", "#!/bin/sh\n",
            "$ANSIBLE_VAULT;1.1;AES256\n61\n", "", "# nothing\n", "all:\n  - x\n", "all: [\n",
            "all: &a\n  children:\n    b: *a\n",
        ]
    )
    func broken(text: String) {
        #expect { try imported(text) } throws: { ($0 as? OperatorMessage)?.code == .invalidInput }
    }

    @Test("aliases of aliases of aliases cost nothing")
    func aliases() {
        let text =
            "a: &a [x,x,x,x,x,x,x,x,x,x]\n"
            + (1...9).map { index in
                let (new, old) = (
                    ["a", "b", "c", "d", "e", "f", "g", "h", "i", "j"][index],
                    ["a", "b", "c", "d", "e", "f", "g", "h", "i"][index - 1]
                )
                return "\(new): &\(new) [" + Array(repeating: "*\(old)", count: 10).joined(separator: ",") + "]\n"
            }.joined()
        #expect(throws: OperatorMessage.self) { try AnsibleDocument.read(Array(text.utf8), from: "bomb") }
    }

    @Test("any text gives an inventory or a refusal, and what is given is one that the loader reads")
    func hostile() throws {
        var random = SplitMix64(seed: 7)
        let seed = try Array(
            String(
                contentsOf: URL(filePath: #filePath).deletingLastPathComponent()
                    .appending(path: "Fixtures/ansible/kubespray.ini"),
                encoding: .utf8
            ).utf8
        )
        var refused = 0
        for _ in 0..<400 {
            var bytes = seed
            for _ in 0..<Int.random(in: 1...4, using: &random) {
                bytes[Int.random(in: 0..<bytes.count, using: &random)] = UInt8.random(in: 0...255, using: &random)
            }
            guard let result = try? ImportedInventory(AnsibleInventory(bytes, from: "f"), id: "x", from: "f") else {
                refused += 1
                continue
            }
            // The loader may find a name or an address that cannot be; it must not find another structure.
            do { _ = try loaded(result) } catch { #expect(!"\(error)".contains("unknown key"), "\(result.text)") }
        }
        #expect(refused < 400)
    }

    @Test("hosts that are named by their addresses and have several roles, beside empty groups")
    func byAddress() throws {
        let result = try imported(
            """
            ; 마스터 세 대
            [all]
            10.5.0.[1:4] ansible_port=2200 ansible_user="ops" ansible_ssh_pass="hunter2"
            [lb]
            10.5.0.[1:2]
            [etcd]
            10.5.0.[1:3]
            [kube-master]
            10.5.0.[1:3]
            [kube-worker]
            10.5.0.[1:4]
            [new-master]
            [all:vars]
            lb_kube_apiserver_port="8443"
            """
        )
        let hosts = try loaded(result).hosts
        #expect(hosts.count == 4 && hosts.allSatisfy { $0.ssh.user == "ops" && $0.ssh.port == 2200 })
        let told = result.text + result.leftOut.joined()
        #expect(told.contains("lb_kube_apiserver_port=8443") && !told.contains("hunter2"))
    }

    @Test("a VIP is found behind a template, and a folder in one is taken over or told of")
    func templates() throws {
        var source = try AnsibleInventory(
            Array("[kube_control_plane]\nnode1 ansible_host=10.5.0.1\n".utf8),
            from: "hosts"
        )
        let variables = """
            kube_config_dir: /etc/kubernetes
            kube_cert_dir: "{{ kube_config_dir }}/ssl"
            ranges: >-
              {%- if more is defined -%}
              {%- endif -%}
            kube_vip_address: 10.5.0.100
            loadbalancer_apiserver: { address: "{{ kube_vip_address }}", port: 6443 }

            """
        try source.addFile(Array(variables.utf8), from: "group_vars/all.yml", of: .group("all"))
        let result = try ImportedInventory(source, id: nil, from: "hosts")
        let cluster = try loaded(result)
        #expect(cluster.vip == "10.5.0.100")
        #expect(cluster.paths.pki == "/etc/kubernetes/ssl" || result.leftOut.contains { $0.contains("kube_cert_dir") })
    }

    @Test("an empty file is not taken for one of Rollbook's")
    func empty() {
        let error = #expect(throws: (any Error).self) { try imported("") }
        #expect(!"\(String(describing: error))".contains("format: 1"))
    }
}
