import ClusterModel
import RunEngine

/// What a wanted version of containerd means for one node.
enum RuntimeWork {
    /// Nothing is to be done, for the reason in the decision.
    case none(Decision)
    /// An earlier attempt was interrupted.
    case unfinished
    case route(ContainerdRoute, ContainerdPackage.Value)

    static let help = "the version of containerd; a release, such as 2.3, stands for its newest patch"

    static func wanted(_ text: String) throws -> ContainerdRoute.Wanted {
        guard let wanted = ContainerdRoute.Wanted(text) else {
            throw OperatorMessage(
                .usage,
                at: "version",
                "'\(text)' is not a version of containerd",
                next: "give a release, such as 2.3, or a patch, such as 2.3.4"
            )
        }
        return wanted
    }

    static func facts(on host: HostName) -> [FactRequest] {
        [FactRequest(ContainerdPackage(), on: host), FactRequest(ContainerRuntime(), on: host)]
    }

    init(toward version: String, on host: HostName, _ facts: any FactReader) async throws {
        let wanted = try Self.wanted(version)
        let endpoint = try await UnboundFacts(facts).read(ContainerRuntime(), on: host).endpoint
        let used = endpoint.flatMap(ContainerRuntime.Kind.init(path:)) ?? .containerd
        guard used == .containerd else {
            self = .none(.warning("its kubelet uses \(used.displayName), which is left as it is"))
            return
        }
        let found = try await facts.read(ContainerdPackage(), on: host)
        if let other = found.unfinished {
            guard other == version else {
                throw OperatorMessage.refusal(
                    "its upgrade to containerd \(other) was interrupted, and must finish first",
                    next: "rollbook run runtime-upgrade --version \(other) --on \(host)"
                )
            }
            self = .unfinished
            return
        }
        let installed = try Self.installed(found)
        let offered = found.offered.map(\.version)
        if let destination = offered.filter(wanted.admits).max(), destination > installed {
            guard found.manager != .dnf || offered.contains(installed) else {
                throw OperatorMessage.refusal(
                    "its repositories no longer have \(found.package) \(installed), which a rollback needs",
                    next: "add a repository that has it, or install an available patch with host-maintenance"
                )
            }
            self = .route(ContainerdRoute(from: installed, to: destination, offered: offered), found)
        } else if wanted.admits(installed) {
            self = .none(.noop("it has containerd \(installed)"))
        } else if installed > wanted.least {
            self = .none(.warning("it has containerd \(installed), which is newer than \(wanted), and stays"))
        } else {
            let others = Set(offered.map(\.release)).sorted().listed
            let listing = found.manager == .dnf ? "dnf list --showduplicates" : "apt-cache madison"
            throw OperatorMessage.refusal(
                "its repositories have no \(found.package) \(wanted)\(others.isEmpty ? "" : ", only \(others)")",
                next: "add a repository that has it; \(listing) \(found.package) lists what is offered"
            )
        }
    }

    private static func installed(_ found: ContainerdPackage.Value) throws -> ProgramVersion {
        let byHand = "upgrade containerd the way it was installed, and leave this node out with --without"
        guard !found.program.isEmpty else {
            throw OperatorMessage.refusal(
                "the host has no containerd.service",
                next: "rollbook plan preflight --only runtime"
            )
        }
        guard found.manager == .apt || found.manager == .dnf else {
            throw OperatorMessage.refusal("containerd is upgraded with apt or dnf only", next: byHand)
        }
        guard let installed = found.installed else {
            throw OperatorMessage.refusal("\(found.program) is not from a package", next: byHand)
        }
        return installed
    }
}

extension ContainerdRoute {
    /// `1.7.24, then 2.1.9`.
    var stops: String { steps.map(\.to.description).joined(separator: ", then ") }
}
