import Foundation
import Testing

/// What tests of the rolling upgrade have in common: an old cluster to begin with, and what is to be seen of it afterwards.
enum UpgradeDrill {
    static let old = Lab.version
    static let new = Lab.versions.dropFirst().first ?? ""
    static let masters = ["master1", "master2", "master3"]
    static let nodes = masters + ["worker1", "worker2"]
    static let balancers = ["lb1", "lb2"]
    static let inputs = inputs(to: new)

    /// The lab's hosts are containers; kubeadm says so.
    static func inputs(to version: String) -> [String] {
        ["--set", "version=\(version)", "--set", "ignorePreflightErrors=SystemVerification"]
    }

    /// How many upgrades the cluster goes through, with `ROLLBOOK_UPGRADES`; by default one to each version.
    static let upgrades =
        ProcessInfo.processInfo.environment["ROLLBOOK_UPGRADES"].flatMap { Int($0) } ?? Lab.versions.count - 1

    /// Hosts that were made a moment ago, of the old version.
    static func recreate() async throws {
        _ = try? await Lab.here.run("down")
        try await Lab.here.heal()
    }

    /// A cluster of the old version: hosts that were upgraded are recreated.
    static func makeOld() async throws {
        let found = (try? await nodes()) ?? [:]
        if found.isEmpty || found.values.contains(where: { $0 != Node(version: "v\(old)", isCordoned: false) }) {
            try await recreate()
        }
        try await waitForMasters(outOfService: [])
    }

    /// As in most clusters, kubeadm then chooses etcd's version.
    static func unpinEtcd() async throws {
        try await Lab.here.shell(
            "master1",
            """
            export KUBECONFIG=/etc/kubernetes/admin.conf
            kubectl -n kube-system get configmap kubeadm-config -o yaml | sed '/^ *imageTag: 3/d' | kubectl replace -f -
            """
        )
    }

    /// Waits until every load balancer has exactly these masters out of service; it needs a few checks to notice a change.
    static func waitForMasters(outOfService expected: Set<String>) async throws {
        for balancer in balancers {
            let deadline = ContinuousClock.now + .seconds(60)
            while case let out = try await mastersOutOfService(on: balancer), out != expected {
                try #require(
                    ContinuousClock.now < deadline,
                    "out of service on \(balancer): \(out), expected \(expected)"
                )
                try await Task.sleep(for: .seconds(1))
            }
        }
    }

    /// Masters that are drained or down on a load balancer.
    static func mastersOutOfService(on balancer: String) async throws -> Set<String> {
        // server BACKEND NAME ADMIN OPERATIONAL
        let rows = try await Lab.here.shell(balancer, balancerScript).split(separator: "\n").map {
            $0.split(separator: " ")
        }
        return Set(rows.filter { $0.count == 5 && ($0[3] != "0" || $0[4] != "2") }.map { String($0[2]) }).intersection(
            masters
        )
    }

    /// Seconds that kubeadm and apt have worked on all nodes so far, according to their logs.
    static func secondsOfCommands() async throws -> Int {
        let script = """
            { cut -d' ' -f1 /var/log/rollbook-lab/kubeadm || :; sed -n 's/^[A-Za-z]*-Date: //p' /var/log/apt/history.log; } 2>/dev/null |
                date -f - +%s | awk '{ sum += NR % 2 ? -$1 : $1 } END { printf "%d", sum }'
            """
        var sum = 0
        for node in nodes { sum += try #require(Int(try await Lab.here.shell(node, script))) }
        return sum
    }

    static func kubectl(_ arguments: String...) async throws -> String {
        try await Lab.here.run(["kubectl"] + arguments)
    }

    /// A node as the API tells of it.
    struct Node: Equatable {
        let version: String
        let isCordoned: Bool
    }

    static func nodes() async throws -> [String: Node] {
        let columns = "{.metadata.name} {.status.nodeInfo.kubeletVersion} {.spec.unschedulable}"
        let text = try await kubectl("get", "nodes", "-o", "jsonpath={range .items[*]}\(columns){\"\\n\"}{end}")
        var found: [String: Node] = [:]
        for line in text.split(separator: "\n") {
            let words = line.split(separator: " ").map(String.init)
            try #require(words.count >= 2, "\(line)")
            found[words[0]] = Node(version: words[1], isCordoned: words.count > 2 && words[2] == "true")
        }
        return found
    }

    /// Every node has this version, and none is cordoned.
    static func expectNodes(at version: String, _ comment: String = "") async throws {
        let expected = Node(version: "v\(version)", isCordoned: false)
        #expect(try await nodes() == Dictionary(uniqueKeysWithValues: nodes.map { ($0, expected) }), "\(comment)")
    }

    /// What kubeadm was told on a host, as the lab logged it: how often it began, by its first words, and how it ended.
    static func calls(on host: String) async throws -> [String] {
        try await Lab.here.shell(host, "cat /var/log/rollbook-lab/kubeadm 2>/dev/null || :").split(separator: "\n").map
        {
            let words = $0.split(separator: " ").dropFirst(2)
            return words.first == "begins:"
                ? words.dropFirst().prefix(3).joined(separator: " ") : words.joined(separator: " ")
        }
    }

    /// All that an upgrade decides, without what differs each time (ids, dates, who leads): equal for equal ends.
    static func end(of run: String) async throws -> [String] {
        var lines: [String] = []
        for host in nodes + balancers {
            let script =
                masters.contains(host) || host.hasPrefix("worker")
                ? Self.nodeScript + Self.leftScript : Self.balancerScript + Self.leftScript
            let text = try await Lab.here.shell(host, script, String(run.suffix(8)))
            lines += text.replacing(run, with: "RUN").split(separator: "\n").map { "\(host): \($0)" }
        }
        let members = try await Lab.here.run("etcdctl", "member", "list")
        // id, status, name, peer addresses, client addresses, learner
        lines += members.split(separator: "\n").map {
            "etcd:" + $0.split(separator: ",").dropFirst().joined(separator: ",")
        }.sorted()
        let columns = "{.metadata.name} {.spec.containers[*].image} {.status.containerStatuses[*].ready}"
        let pods = try await kubectl(
            "-n",
            "kube-system",
            "get",
            "pods",
            "-o",
            "jsonpath={range .items[*]}\(columns){\"\\n\"}{end}"
        )
        lines += pods.split(separator: "\n").filter { line in masters.contains { line.contains("-\($0) ") } }.map {
            "pod: \($0)"
        }.sorted()
        let configured = try await kubectl(
            "-n",
            "kube-system",
            "get",
            "configmap",
            "kubeadm-config",
            "-o",
            "jsonpath={.data.ClusterConfiguration}"
        )
        lines += configured.split(separator: "\n").map { "kubeadm-config: \($0)" }
        let marks = try await kubectl(
            "get",
            "nodes",
            "-o",
            "jsonpath={range .items[*]}{.metadata.name} {.spec.unschedulable} {.spec.taints} {.metadata.annotations}{\"\\n\"}{end}"
        )
        lines += marks.split(separator: "\n").map { "node: \($0)" }
        let web = try await kubectl(
            "-n",
            "demo",
            "get",
            "deployments",
            "-o",
            "jsonpath={range .items[*]}{.metadata.name} {.status.readyReplicas}{\"\\n\"}{end}"
        )
        lines += web.split(separator: "\n").map { "demo: \($0)" }
        return lines
    }

    private static let nodeScript = """
        dpkg-query -W -f '${Package} ${Version} ${db:Status-Want}\\n' kubeadm kubelet kubectl
        cat /etc/apt/sources.list.d/kubernetes.list
        pid=$(systemctl show -p MainPID --value kubelet); echo "kubelet: $(systemctl is-active kubelet)"
        sha256sum /var/lib/kubelet/config.yaml
        for f in $(find /etc/kubernetes/manifests -mindepth 1 2>/dev/null | sort); do sha256sum "$f"; grep -H ' image:' "$f" || :; done

        """

    /// Server, what an operator wants of it (0: ready), and whether it runs (2).
    private static let balancerScript = """
        python3 -c '
        import socket
        s = socket.socket(socket.AF_UNIX)
        s.connect("/run/haproxy/admin.sock")
        s.sendall(b"show servers state\\n")
        for row in s.makefile().read().splitlines():
            words = row.split()
            if len(words) > 6 and words[0].isdigit():
                print("server", words[1], words[3], words[6], words[5])
        '

        """

    /// Notes of runs on their host that must not outlive them.
    private static let leftScript = """
        cd /var/lib/rollbook-host 2>/dev/null || exit 0
        for d in held packages/held packages/installing kubeadm/begun parked; do
            [ ! -e "$d" ] || ls -A "$d" | sed "s|^|left in $d: |"
        done
        [ ! -d ops ] || ls -A ops | grep -F "$1" | sed 's|.*|an operation of the run is left|' | sort -u

        """
}
