import ClusterModel
import Foundation
import RemoteShell
import RunEngine
import TestSupport
import Testing

@testable import ClusterSteps

/// The lab shows that these calls work; here is what it cannot make: other names, configurations and runtimes.
@Suite("A container runtime without crictl, in a real shell")
struct RuntimeClientShellTests {
    private static let configuration = """
          [plugins."io.containerd.grpc.v1.cri".containerd]
            snapshotter = "zfs"
          [plugins."io.containerd.grpc.v1.cri".registry]
            config_path = "/etc/containerd/certs.d:/etc/docker/certs.d"
            [plugins."io.containerd.grpc.v1.cri".registry.mirrors]

        """

    /// Calls a function of the library; returns its exit code and the calls of ctr that change something.
    private func call(
        _ line: String,
        configured: String = configuration,
        ctr: String = "",
        version: String = "v1.7.24"
    ) async throws -> String {
        let tree = try HostTree(try #require(HostName("worker1")))
        defer { tree.remove() }
        try tree.write("/configuration", configured)
        try tree.write("/library", "\(Script.runtimeClient)".replacing("/proc/", with: "@/proc/"))
        try tree.program("systemctl", "echo 77")
        try tree.write("/proc/77/environ", "HTTPS_PROXY=http://proxy:3128\0no_proxy=a, b\0")
        try tree.write("/proc/77/cmdline", "containerd\0--config\0/opt/own.toml\0")
        try tree.program(
            "containerd",
            "case $1 in --version) echo containerd x \(version) ;; --config=/opt/own.toml) cat @/configuration ;; esac"
        )
        try tree.program("ctr", "case \"$*\" in \(ctr) *--help | *--quiet) ;; *) echo \"$*\" >>@/calls ;; esac")
        let script: StaticString = #". "$1/library"; eval "$2"; echo $?; cat "$1/calls" 2>/dev/null"#
        return try await tree.run(RemoteCommand(script, [tree.root, line])).text
    }

    @Test(
        "an image is pulled as the kubelet would pull it",
        arguments: [
            ("busybox", "docker.io/library/busybox:latest"), ("flannel/flannel:v1", "docker.io/flannel/flannel:v1"),
            ("mirror:5000/pause", "mirror:5000/pause:latest"), ("ghcr.io/a/b@sha256:0f", "ghcr.io/a/b@sha256:0f"),
        ]
    )
    func pulled(image: String, name: String) async throws {
        let options = "--snapshotter=zfs --hosts-dir=/etc/containerd/certs.d"
        #expect(try await call("pull_image \(image)") == "0\n--namespace k8s.io images pull \(options) \(name)\n")
    }

    @Test(
        "without a folder of registries, ctr gets the default of containerd 2.2 and later",
        arguments: [("v2.1.9", false), ("v2.2.2", true), ("2.3.4~ds1", true)]
    )
    func defaultFolder(version: String, hasDefault: Bool) async throws {
        let configured = "[plugins.'io.containerd.cri.v1.images'.registry]\n  config_path = ''\n"
        let option = hasDefault ? "--hosts-dir=/etc/containerd/certs.d " : ""
        let calls = try await call("pull_image a.io/b:1", configured: configured, version: version)
        #expect(calls == "0\n--namespace k8s.io images pull \(option)a.io/b:1\n")
    }

    @Test("ctr goes through the daemon's proxy")
    func proxy() async throws {
        let noting = #"*a.io*) echo "$HTTPS_PROXY $no_proxy" >>@/calls ;;"#
        #expect(try await call("pull_image a.io/b:1", ctr: noting) == "0\nhttp://proxy:3128 a, b\n")
    }

    @Test("an image that is there, or behind mirrors that ctr cannot use, is not pulled; a failed pull fails")
    func notPulled() async throws {
        #expect(try await call("pull_image a.io/b:1", ctr: "*list*) echo a.io/b:1 ;;") == "0\n")
        let mirrored = Self.configuration + #"[plugins."io.containerd.grpc.v1.cri".registry.mirrors."a.io"]"#
        #expect(try await call("pull_image a.io/b:1", configured: mirrored) == "0\n")
        #expect(try await call("pull_image a.io/b:1", ctr: "*a.io*) exit 1 ;;") == "1\n")
    }

    @Test(
        "containerd answers only if its CRI plugin has loaded",
        arguments: [("cri linux/amd64 ok", "0\n"), ("cri - ok ", "0\n"), ("cri - error", "1\n"), ("tasks - ok", "1\n")]
    )
    func answers(row: String, code: String) async throws {
        #expect(try await call("runtime_answers", ctr: "*list) echo 'io.containerd.grpc.v1  \(row)' ;;") == code)
    }

    @Test("pods count as stopped only when containerd says that none runs")
    func stopped() async throws {
        #expect(try await call("stop_pods") == "0\n")
        #expect(try await call("stop_pods", ctr: "*list*) exit 1 ;;") == "1\n")
        #expect(try await call("stop_pods", ctr: "*list*) echo abc ;;").wholeMatch(of: /1\n.* kill .*abc\n/) != nil)
    }
}
