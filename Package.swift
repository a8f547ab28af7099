// swift-tools-version: 6.2
import PackageDescription

/// Whether the package is built for `make fuzz`: every target of ours counts its branches and checks its memory.
let fuzzes = Context.environment["ROLLBOOK_FUZZ"] == "1"

/// The language that all targets are written in; each name was compared with `swiftc -print-supported-features` (a test repeats that).
let language: [SwiftSetting] = [
    .enableUpcomingFeature("ExistentialAny"),  // SE-0335: a protocol used as a type says `any`
    .enableUpcomingFeature("MemberImportVisibility"),  // SE-0444: a file imports what it uses
    .enableUpcomingFeature("InternalImportsByDefault"),  // SE-0409: imports do not leak into interfaces
    .enableUpcomingFeature("NonisolatedNonsendingByDefault"),  // SE-0461: async functions stay on the caller's actor
    .treatAllWarnings(as: .error),
    .strictMemorySafety(),  // SE-0458: unsafe code is marked
]

/// What every Swift target is built with.
let strict = language + (fuzzes ? [.unsafeFlags(["-sanitize=fuzzer,address"])] : [])

/// For the large modules that only wait for hosts and operators: a smaller program matters more there than a faster one.
let small = strict + [.unsafeFlags(["-Osize"], .when(configuration: .release))]

let crypto: Target.Dependency = "Cryptography"
let system: Target.Dependency = .product(name: "SystemPackage", package: "swift-system")
let subprocess: Target.Dependency = .product(name: "Subprocess", package: "swift-subprocess")
let logging: Target.Dependency = .product(name: "Logging", package: "swift-log")
let nioCore: Target.Dependency = .product(name: "NIOCore", package: "swift-nio")
let nioPosix: Target.Dependency = .product(name: "NIOPosix", package: "swift-nio")
let nioEmbedded: Target.Dependency = .product(name: "NIOEmbedded", package: "swift-nio")
let argumentParser: Target.Dependency = .product(name: "ArgumentParser", package: "swift-argument-parser")

/// A library target; the arrows between targets are explained in Sources/README.md and held by ArchitectureTests.
func library(
    _ name: String,
    _ dependencies: [Target.Dependency] = [],
    embedding files: [String] = [],
    settings: [SwiftSetting] = strict
) -> Target {
    .target(
        name: name,
        dependencies: dependencies,
        exclude: documents[name] ?? [],
        resources: files.map { .embedInCode($0) },
        swiftSettings: settings
    )
}

/// Format specifications live beside the code that implements them; SwiftPM has to be told that they are not sources.
let documents = [
    "Journal": ["Format.md"],
    "BackupStore": ["Format.md"],
    "RemoteShell": ["Format.md"],
    "RunEngine": ["Format.md"],
]

func tests(_ name: String, _ dependencies: [Target.Dependency] = [], fixtures: Bool = false) -> Target {
    .testTarget(
        name: name,
        dependencies: dependencies,
        exclude: fixtures ? ["Fixtures"] : [],
        swiftSettings: strict
    )
}

/// The program of `make fuzz`; it links libFuzzer, which no other build needs.
let fuzzer: [Target] = [
    .systemLibrary(name: "CLibFuzzer", path: "Fuzz/CLibFuzzer"),
    .executableTarget(
        name: "rollbook-fuzz",
        dependencies: ["CLibFuzzer", "FuzzedParsers"],
        path: "Fuzz/rollbook-fuzz",
        swiftSettings: strict,
        linkerSettings: [.unsafeFlags(["-sanitize=fuzzer,address", "-use-ld=lld"])]
    ),
]

let package = Package(
    name: "rollbook",
    products: [
        .executable(name: "rollbook", targets: ["rollbook"])
    ],
    // Exact versions, also of the two that only swift-nio uses, so that a commit always builds the same program.
    // None may import all of Foundation, which contains ICU: see Packaging/compile.
    dependencies: [
        .package(url: "https://github.com/apple/swift-argument-parser", exact: "1.8.2"),
        .package(url: "https://github.com/apple/swift-atomics", exact: "1.3.0"),
        .package(url: "https://github.com/apple/swift-collections", exact: "1.6.0"),
        .package(url: "https://github.com/apple/swift-log", exact: "1.16.2"),
        .package(url: "https://github.com/apple/swift-nio", exact: "2.101.2"),
        .package(url: "https://github.com/apple/swift-system", exact: "1.8.1"),
        .package(url: "https://github.com/swiftlang/swift-subprocess", exact: "1.0.2"),
    ],
    targets: [
        // Product
        .executableTarget(name: "rollbook", dependencies: ["RollbookCLI"], swiftSettings: strict),
        library(
            "RollbookCLI",
            [
                "BackupStore", "BuildCommit", "ClusterModel", "ClusterSteps", "EtcdSnapshot", "HTMLReport", "Journal",
                "LocalFiles", "Manifests",
                "RemoteShell", "RunEngine", "SSHTransport", "ShippedRunbooks", argumentParser, logging, crypto, system,
                subprocess,
            ],
            settings: small
        ),
        library(
            "HTMLReport",
            ["BackupStore", "ClusterModel", "ClusterSteps", "Journal", "RunEngine"],
            embedding: ["bundle.mustache", "page.css", "page.mustache", "step.mustache"],
            settings: small
        ),
        .target(
            name: "ShippedRunbooks",
            path: "Runbooks",
            exclude: ["README.md"],
            swiftSettings: strict,
            plugins: ["EmbedFiles"]
        ),
        .target(name: "BuildCommit", swiftSettings: strict, plugins: ["RecordCommit"]),
        .plugin(name: "RecordCommit", capability: .buildTool()),

        // Operations
        library("BackupStore", ["ClusterModel", "EtcdSnapshot", "LocalFiles", crypto, system, subprocess]),
        .target(
            name: "ClusterSteps",
            dependencies: [
                "BackupStore", "ClusterModel", "EtcdSnapshot", "RemoteShell", "RunEngine", "YAMLParser", crypto,
            ],
            swiftSettings: small,
            plugins: ["EmbedFiles"]
        ),
        .plugin(name: "EmbedFiles", capability: .buildTool()),
        library("EtcdSnapshot", [crypto]),
        library("Manifests", ["ClusterModel", "LocalFiles", "RunEngine", "YAMLParser", crypto, system]),
        .systemLibrary(name: "CLibYAML", pkgConfig: "yaml-0.1", providers: [.apt(["libyaml-dev"])]),
        library("YAMLParser", ["CLibYAML"]),

        // Engine
        .systemLibrary(name: "CLibCrypto", pkgConfig: "libcrypto", providers: [.apt(["libssl-dev"])]),
        library("ClusterModel"),
        library("Cryptography", ["CLibCrypto"]),
        library("LocalFiles", [system]),
        library("Journal", ["ClusterModel", "LocalFiles", crypto, system]),
        library("RemoteShell", ["ClusterModel"]),
        library("RunEngine", ["ClusterModel", "Journal", "RemoteShell", crypto, logging]),

        // Transport
        .systemLibrary(name: "CLibSSH2", pkgConfig: "libssh2", providers: [.apt(["libssh2-1-dev"])]),
        library(
            "SSHTransport",
            [
                "CLibSSH2", "ClusterModel", "LocalFiles", "RemoteShell", crypto, logging, nioCore,
                nioPosix, system,
                // Only NIO imports it, but SwiftPM warns of a package that no target names.
                .product(name: "Atomics", package: "swift-atomics"),
            ]
        ),

        // Measurements (Docs/Measurements.md)
        .executableTarget(
            name: "rollbook-bench",
            dependencies: [
                "ClusterModel", "RemoteShell", "RunEngine", "SSHTransport", crypto, logging, system,
            ],
            path: "Benchmarks/rollbook-bench",
            swiftSettings: strict
        ),

        // Everything that reads bytes others wrote (Fuzz/README.md)
        .target(
            name: "FuzzedParsers",
            dependencies: [
                "BackupStore", "ClusterModel", "ClusterSteps", "EtcdSnapshot", "Journal", "Manifests", "RemoteShell",
                "RunEngine", "SSHTransport", crypto, system,
            ],
            path: "Fuzz/Parsers",
            swiftSettings: strict
        ),

        // Tests
        library("TestSupport", ["ClusterModel", "Journal", "RemoteShell", "RunEngine", subprocess, system]),
        tests("ArchitectureTests", ["TestSupport"]),
        tests(
            "BackupStoreTests",
            ["BackupStore", "ClusterModel", "EtcdSnapshot", "TestSupport", system],
            fixtures: true
        ),
        tests("CanaryTests", ["TestSupport"]),
        tests("ClusterModelTests", ["ClusterModel", "TestSupport"], fixtures: true),
        tests(
            "ClusterStepsTests",
            [
                "BackupStore", "ClusterModel", "ClusterSteps", "Journal", "Manifests", "RemoteShell", "RunEngine",
                "ShippedRunbooks", "TestSupport", crypto, system,
            ],
            fixtures: true
        ),
        tests("EtcdSnapshotTests", ["EtcdSnapshot", "TestSupport", crypto], fixtures: true),
        tests("FuzzTests", ["FuzzedParsers", "TestSupport"]),
        tests(
            "HTMLReportTests",
            ["ClusterModel", "HTMLReport", "Journal", "RunEngine", "TestSupport"],
            fixtures: true
        ),
        tests("JournalTests", ["ClusterModel", "Journal", "TestSupport", crypto, system], fixtures: true),
        tests("LabTests", ["TestSupport"]),
        tests(
            "ManifestsTests",
            ["ClusterModel", "ClusterSteps", "Manifests", "RunEngine", "TestSupport"],
            fixtures: true
        ),
        tests("RemoteShellTests", ["ClusterModel", "RemoteShell", "TestSupport"]),
        tests(
            "RollbookCLITests",
            [
                "BackupStore", "ClusterModel", "ClusterSteps", "EtcdSnapshot", "Journal", "RemoteShell", "RollbookCLI",
                "RunEngine", "TestSupport", system,
            ],
            fixtures: true
        ),
        tests(
            "RunEngineTests",
            ["ClusterModel", "Journal", "RemoteShell", "RunEngine", "TestSupport"],
            fixtures: true
        ),
        tests(
            "SSHTransportTests",
            [
                "BackupStore", "ClusterModel", "ClusterSteps", "RemoteShell", "SSHTransport", "TestSupport", logging,
                nioCore, nioEmbedded, nioPosix, crypto,
            ],
            fixtures: true
        ),
    ] + (fuzzes ? fuzzer : []),
    swiftLanguageModes: [.v6]
)
