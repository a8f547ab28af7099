import ClusterModel
import RunEngine

/// `preflight.hardware`: processors and memory are enough for what the host does.
///
/// A master fails below kubeadm's own minimum, and gets a warning if it will not work for long; workers and etcd hosts,
/// for which kubeadm has no minimum, only get warnings.
struct CheckHardware: PreflightCheck {
    static let name = "hardware"
    static let title = "Processors and memory"
    static let summary = "Processors and memory for the host's role"
    static let isLasting = true

    /// Source: kubeadm, `ControlPlaneNumCPU`.
    static let leastProcessors = 2
    /// In MiB.
    ///
    /// Source: kubeadm, `ControlPlaneMem`; it also counts in units of 1024 x 1024 bytes and names them MB.
    static let leastMemory = 1700
    /// In MiB: what is left of 4 GiB when kernel and firmware had their share.
    ///
    /// With less, apiserver and etcd of a master are the first that the kernel kills when lists get long.
    static let comfortableMasterMemory = 3500

    func facts(on target: StepTarget) -> [FactRequest] { [FactRequest(HardwareSize(), on: target.name)] }

    func assess(_ facts: any FactReader, on host: Host) async throws -> Assessment {
        let size = try await facts.read(HardwareSize(), on: host.name)
        let found = "\(counted(size.processors, "processor")), \(size.memory) MiB of memory"
        var short: [String] = []
        if size.processors < Self.leastProcessors { short.append("\(Self.leastProcessors) processors") }
        if size.memory < Self.leastMemory { short.append("\(Self.leastMemory) MiB") }
        if host.role == .master {
            guard short.isEmpty else {
                let needed = short.joined(separator: " and ")
                return .fail("\(found); a master needs \(needed)", remedy: "give the machine at least \(needed)")
            }
            guard size.memory >= Self.comfortableMasterMemory else {
                return .warn("\(found): enough for kubeadm, but a master with pods of its own should have 4 GiB")
            }
            return .ok(found)
        }
        guard short.isEmpty else {
            return .warn("\(found): it works, but less than \(short.joined(separator: " and ")) leaves little room")
        }
        return .ok(found)
    }
}

/// Processors that may be used and memory that the kernel has, on a host.
struct HardwareSize: Fact {
    static let name = "host.hardware"

    init() {}

    struct Value: Codable, Sendable, Hashable {
        /// The processors that processes may run on, as kubeadm counts them.
        let processors: Int
        /// MiB.
        let memory: Int
    }

    var command: RemoteCommand {
        RemoteCommand(
            Script.hardwareSize
        )
    }

    func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        let output = try SectionedOutput(complete: answer)
        guard let processors = Int(try output.line("processors")), processors > 0 else {
            throw IncompleteAnswer(section: "processors")
        }
        let words = try output.rows("memory").first ?? []
        guard words.count == 3, words[2] == "kB", let kibibytes = Int(words[1]) else {
            throw IncompleteAnswer(section: "memory")
        }
        return Value(processors: processors, memory: kibibytes / 1024)
    }

    /// Memory is not bound: it varies a little with ballooning and new kernels, and is checked again each time.
    func bound(_ value: Value) throws -> JSONValue? {
        .object(["processors": .integer(Int64(value.processors))])
    }
}
