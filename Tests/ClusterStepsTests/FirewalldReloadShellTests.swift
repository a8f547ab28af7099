import ClusterModel
import Foundation
import RemoteShell
import RunEngine
import TestSupport
import Testing

@testable import ClusterSteps

@Suite("Before and after a reload of firewalld")
struct FirewalldReloadShellTests {
    private func tree(firewalld answers: String) throws -> HostTree {
        let tree = try HostTree(try #require(HostName("master1")))
        try tree.program("firewall-cmd", "echo \"$*\" >>@/calls\ncase $* in\n\(answers)\nesac")
        for program in ["iptables-save", "ip6tables-save", "nft", "firewall-offline-cmd"] {
            try tree.program(program, ":")
        }
        return tree
    }

    @Test("a default zone and a service that were only written to their files would be switched on")
    func unloaded() async throws {
        let running = #"""
            --list-all-zones) printf 'public\n  target: default\n  services: ssh\n' ;;
            --get-default-zone) echo public ;;
            --info-service=ssh) printf 'ssh\n  ports: 22/tcp\n' ;;
            """#
        let tree = try tree(firewalld: running + "\n--info-service=new) exit 1 ;;")
        defer { tree.remove() }
        let fact = FirewalldReload()
        for service in ["ssh", "new"] { try tree.write("/etc/firewalld/services/\(service).xml", "") }
        let stored = "case $* in\n\(running)\n--info-service=new) echo new; echo ' ports: 1/tcp' ;;\nesac"
        try tree.program("firewall-offline-cmd", stored)
        try fact.parse(try await tree.run(fact.command)).requireHarmless()

        try tree.program(
            "firewall-offline-cmd",
            stored.replacing("echo public", with: "echo drop").replacing("22/", with: "2222/")
        )
        let found = try fact.parse(try await tree.run(fact.command))
        #expect(found.unloaded == ["default zone: drop", "ssh ports: 2222/tcp"])
        #expect(found.unsaved == ["default zone: public", "ssh ports: 22/tcp"])
    }

    @Test("a firewalld that names its default zone and lists no zone has not answered")
    func unlisted() async throws {
        let tree = try tree(firewalld: "--get-default-zone) echo public ;;")
        defer { tree.remove() }
        let fact = FirewalldReload()
        #expect(try !fact.parse(try await tree.run(fact.command)).isListed)
    }

    @Test("a firewalld that could not load its rules is not one that is off")
    func failed() async throws {
        let tree = try tree(firewalld: "--state) echo failed >&2; exit 251 ;;")
        defer { tree.remove() }
        let fact = HostSecurity(of: try #require(Cluster.sample().hosts.first))
        #expect(try fact.parse(try await tree.run(fact.command)).hasFailedFirewalld == true)
    }

    @Test("firewalld is left alone while an earlier attempt still runs")
    func besideEarlierAttempt() async throws {
        let tree = try tree(firewalld: "--info-policy=pods) exit 1 ;;")
        defer { tree.remove() }
        try tree.program("flock", "exit 1")
        let answer = try await tree.run(RemoteCommand(Script.openFirewall, ["policy", "pods", "rule accept"]))
        #expect(answer.exitCode == 1 && String(decoding: answer.errorOutput, as: UTF8.self).contains("still runs"))
        #expect(!FileManager.default.fileExists(atPath: tree.root + "/calls"))
    }

    @Test("after an attempt that was cut off, interfaces get their zones back, but for one that has another by now")
    func cutOff() async throws {
        let tree = try tree(
            firewalld: #"""
                --get-active-zones) printf 'home\n  interfaces: eth1\n' ;;
                --get-zone-of-interface=eth0) exit 2 ;;
                """#
        )
        defer { tree.remove() }
        try tree.write("/run/rollbook-firewalld-bindings", "eth0 work\neth1 work\n")
        let answer = try await tree.run(RemoteCommand(Script.openFirewall, ["policy", "pods", "rule accept"]))
        let changes = try String(contentsOfFile: tree.root + "/calls", encoding: .utf8).lines.filter {
            $0.contains("--change-interface")
        }
        #expect(answer.exitCode == 0 && changes == ["--zone=work --change-interface=eth0"])
        #expect(!FileManager.default.fileExists(atPath: tree.root + "/run/rollbook-firewalld-bindings"))
    }
}
