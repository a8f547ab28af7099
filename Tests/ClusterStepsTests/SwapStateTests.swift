import ClusterModel
import RemoteShell
import RunEngine
import TestSupport
import Testing

@testable import ClusterSteps

@Suite("What is swap on a host, or will be")
struct SwapStateTests {
    /// A host without swap, but for these sections of its answer.
    private func state(_ sections: [String: String]) throws -> SwapState.Value {
        let names = ["active", "target", "fstab", "units", "masked", "zram", "agent", "scripts", "kubelet", "end"]
        let text = names.map { "[\($0)]\n\(sections[$0] ?? "")\n" }.joined()
        return try SwapState().parse(ProbeBatch.Answer(exitCode: 0, output: Array(text.utf8)))
    }

    @Test(
        "the kubelet's own wish is read from its configuration and from its flags, which go first",
        arguments: [
            ("", false), ("failSwapOn: true", false), ("failSwapOn: false", true), ("failSwapOn\": \"false", true),
            ("--fail-swap-on=false", true), ("--fail-swap-on=False", true), ("--fail-swap-on=0", true),
            ("failSwapOn: false\n--fail-swap-on", false), ("failSwapOn: false\n--fail-swap-on=true", false),
            ("failSwapOn: true\n--fail-swap-on=f", true),
        ]
    )
    func kubelet(said: String, allows: Bool) throws {
        #expect(try state(["kubelet": said]).kubeletAllowsSwap == allows)
    }

    private static let zram = "file /etc/systemd/zram-generator.conf\nline [zram0]\n"

    @Test(
        "zram-generator's files are read as it reads them",
        arguments: [
            (zram, ["dev-zram0.swap"]),
            ("file /etc/systemd/zram-generator.conf\nfile /usr/lib/systemd/zram-generator.conf\nline [zram0]", []),
            (
                "file /etc/systemd/zram-generator.conf\nfile /run/systemd/zram-generator.conf.d/1.conf\nline [zram1]",
                ["dev-zram1.swap"]
            ),
            (zram + "file /etc/systemd/zram-generator.conf.d/9.conf\nline [zram0]\nline zram-size = 0", []),
            (zram + "line mount-point=/var/tmp", []), (zram + "line fs-type = swap", ["dev-zram0.swap"]),
            ("file /etc/systemd/zram-generator.conf\nline # [zram0]", []),
            (
                "file /etc/systemd/zram-generator.conf.d/1.conf\nfile /usr/lib/systemd/zram-generator.conf.d/1.conf\nline [zram0]",
                []
            ),
        ]
    )
    func generator(files: String, units: [String]) throws {
        #expect(try state(["zram": files]).units.map(\.name) == units)
    }

    @Test("a masked unit stays away, and a masked swap.target keeps away what only it starts")
    func masked() throws {
        #expect(try state(["zram": Self.zram, "masked": "dev-zram0.swap"]).units.isEmpty)
        let all = [
            "fstab": "/s none swap sw 0 0", "units": "a.swap own\nzramswap.service installed", "zram": Self.zram,
        ]
        let kept = try state(all.merging(["target": "masked"]) { $1 })
        #expect(kept.fstab.isEmpty && kept.units.map(\.name) == ["zramswap.service"])
        #expect(try state(all.merging(["target": "static"]) { $1 }).units.count == 3)
    }

    @Test("a partition is named as its unit has it")
    func partition() {
        let unit = SwapState.Unit(#"dev-disk-by\x2dpartuuid-5e1f\x2d0c0a.swap"#, .generated)
        #expect(unit.path == "/dev/disk/by-partuuid/5e1f-0c0a")
        #expect(unit.displayName.contains("the partition /dev/disk/by-partuuid/5e1f-0c0a,"))
        #expect(SwapState.Unit("dev-a\\x.swap", .generated).path == "/dev/a\\x")
    }

    @Test("units, drop-ins and flags are found wherever a host has them")
    func host() async throws {
        let tree = try HostTree(try #require(HostName("worker1")))
        defer { tree.remove() }
        try tree.program(
            "systemctl",
            #"""
            case $* in
            *list-unit-files*)
                printf '%s\n' 'dev-disk-by\x2dpartuuid-5e1f.swap generated -' 'dev-sda3.swap generated -' 'own.swap enabled -' \
                    'off.swap disabled -' 'wanted.swap static -' 'gone.swap masked -' 'now.swap masked-runtime -' ;;
            *SourcePath*dev-sda3.swap) echo SourcePath=/etc/fstab ;;
            *WantedBy*wanted.swap) printf 'WantedBy=swap.target\nRequiredBy=\n' ;;
            *WantedBy*) printf 'WantedBy=\nRequiredBy=\n' ;;
            *is-enabled*zramswap.service | *is-enabled*mine.service) ;;
            *) exit 1 ;;
            esac
            """#
        )
        try tree.write("/proc/swaps", "Filename Type Size Used Priority\n/dev/sda3 partition 1 0 -2\n")
        try tree.write("/etc/fstab", "/a none swap sw 0 0\n/b none swap sw,noauto 0 0\n#/c none swap sw 0 0\n")
        try tree.write("/etc/systemd/system/own.swap", "")
        try tree.write("/etc/systemd/system/mine.service", "[Service]\nExecStart=/sbin/swapon /b\n")
        try tree.write("/usr/lib/systemd/system/kubelet.service.d/10.conf", "EnvironmentFile=-@/etc/k8s.env\n")
        try tree.write("/etc/k8s.env", "ARGS=\"--config=@/etc/k8s.yaml --v=2\"\n# --fail-swap-on=true\n")
        try tree.write("/etc/k8s.yaml", "# failSwapOn: true\nfailSwapOn: false # for the host only\n")
        let value = try SwapState().parse(try await tree.run(SwapState().command))
        #expect(value.active == ["/dev/sda3"] && value.fstab == ["/a none swap sw 0 0"])
        #expect(
            value.units.map { "\($0.name) \($0.origin)" } == [
                #"dev-disk-by\x2dpartuuid-5e1f.swap generated"#, "own.swap own", "wanted.swap installed",
                "now.swap installed", "zramswap.service installed", "mine.service caller",
            ]
        )
        #expect(value.kubeletAllowsSwap)
    }
}
