import ClusterModel
import RunEngine

/// Scripts for apt, dnf and zypper, used by all steps that install Kubernetes' packages.
///
/// Sources: kubernetes.io "Upgrading kubeadm clusters"; apt-get(8), dpkg-query(1), dnf(8), dnf-versionlock(8), zypper(8).
enum PackageManager {

    /// The timeout for the package manager's own waiting, and for downloads.
    static let timeout = Duration.seconds(1200)

    /// Puts back holds that an interrupted attempt left, over a connection, when the fact says that there are any.
    ///
    /// An attempt whose outcome was lost is probed once more before the run continues or is abandoned. In both cases, packages that were
    /// held must be held again.
    static func restoreHolds(_ found: KubernetesPackages.Value, _ context: StepContext) async throws {
        guard !found.released.isEmpty else { return }
        let result = try await context.connection.run(RemoteCommand(Script.packageManagerRestore))
        guard result.succeeded else {
            throw OperatorMessage(
                .stepFailed,
                "\(found.released.joined(separator: ", ")) not held any more: \(result.errorOutput.lastLine)"
            )
        }
    }

    /// Runs an installation as one part of a guarded step.
    ///
    /// - Returns: versions as they were before the run first changed them, by package.
    static func install(
        _ names: [String],
        _ version: KubernetesVersion,
        in context: StepContext
    ) async throws -> [String: KubernetesVersion] {
        let items = names.map { "\($0)=\(version)" }
        context.progress("installing \(names.map { $0.trimmingPrefix("?") }.joined(separator: ", ")) \(version)")
        let command = RemoteCommand(Script.packageManagerInstall, [context.run.text] + items)
        let outcome = try await context.guardedOutcome(command, part: "package", deadline: timeout, telling: news)
        guard outcome.exitCode == 0 else {
            throw OperatorMessage(.stepFailed, complaint(about: outcome))
        }
        return previous(in: outcome.text)
    }

    /// Installs versions by package, older ones too.
    ///
    /// The packages can belong to several minor versions, because kubeadm and kubectl follow the control plane while a kubelet waits.
    static func install(_ versions: [String: KubernetesVersion], in context: StepContext) async throws {
        for (index, minor) in Set(versions.values.map(\.minor)).sorted().enumerated() {
            let items = versions.filter { $0.value.minor == minor }.map { "\($0.key)=\($0.value)" }.sorted(by: >)
            try await install(items, ofMinor: minor, part: index == 0 ? "package" : "package-\(minor)", in: context)
        }
    }

    /// Installs `NAME=VERSION` or `NAME=newest` from the repository of a minor; the host's own entry is not touched.
    static func install(_ items: [String], ofMinor minor: Int, part: String, in context: StepContext) async throws {
        let command = RemoteCommand(Script.installFromMinor, [String(minor)] + items)
        let outcome = try await context.guardedOutcome(command, part: part, deadline: timeout, telling: news)
        guard outcome.exitCode == 0 else {
            throw OperatorMessage(.stepFailed, complaint(about: outcome))
        }
    }

    /// The versions that packages had before this run changed them, read over a connection.
    static func previous(of names: [String], _ context: StepContext) async throws -> [String: KubernetesVersion] {
        let result = try await context.connection.run(
            RemoteCommand(Script.packageManagerBefore, [context.run.text] + names)
        )
        return previous(in: result.output.text)
    }

    static func previous(in output: String) -> [String: KubernetesVersion] {
        let rows = output.split(separator: "\n").map { $0.split(separator: " ") }
        let known = rows.filter { $0.count == 3 && $0[0] == "was" }.compactMap { row in
            KubernetesVersion(row[2]).map { (String(row[1]), $0) }
        }
        return Dictionary(known) { first, _ in first }
    }

    /// The commands as a plan shows them.
    static func preview(_ names: [String], version: String, manager: PackageTool) -> [String] {
        let list = names.joined(separator: " ")
        switch manager {
        case .apt:
            let pinned = names.map { "\($0)=\(version)-*" }.joined(separator: " ")
            return ["apt-mark unhold \(list)", "apt-get install \(pinned)", "apt-mark hold \(list)"]
        case .dnf:
            return ["dnf install \(names.map { "\($0)-\(version)-*" }.joined(separator: " ")) --disableexcludes=all"]
        case .zypper:
            return ["zypper install --oldpackage \(names.map { "\($0)=\(version)-*" }.joined(separator: " "))"]
        }
    }

    /// The progress text: which process holds the lock, or what the package manager is doing.
    static func news(_ line: String) -> String? {
        // dpkg writes to a terminal of apt's, which ends each line with a carriage return.
        guard let holder = lockHolder(in: line) else { return line.isEmpty ? nil : line.trimmingSuffix("\r") }
        return "waits for the package manager's lock: \(holder)"
    }

    /// Who holds the lock, if the line is about that: `process 8486 (apt-get)`.
    private static func lockHolder(in line: some StringProtocol) -> String? {
        guard line.contains("It is held by process") || line.contains("lock was locked by") else { return nil }
        let words = line.split(separator: " ")
        let holder = words.lastIndex(of: "process").map { words[$0...].joined(separator: " ") } ?? String(line)
        return holder.trimmingSuffix("...").trimmingSuffix(".")
    }

    /// Why an installation failed, in the package manager's own words.
    static func complaint(about outcome: OperationOutcome) -> String {
        complaint(outcome.ending(), output: outcome.text, errorOutput: outcome.errorText)
    }

    static func complaint(_ ending: ScriptOutcome, output: String, errorOutput: String) -> String {
        let lines = (output.split(separator: "\n") + errorOutput.split(separator: "\n")).map { line in
            line.trimmingPrefix("E: ").trimmingPrefix("Error: ")
        }
        let own = errorOutput.split(separator: "\n").last.map(String.init) ?? "the installation failed"
        if let holder = lines.compactMap(lockHolder).last { return "the package manager's lock stays taken: \(holder)" }
        guard ending == .toolFailed else { return own }
        if lines.contains(where: { $0.contains("GPG check FAILED") || $0.contains("Signature verification failed") }) {
            return "rpm lacks the key of the packages, and none is fetched over plain HTTP: rpm --import FILE"
        }
        let errors = errorOutput.split(separator: "\n").filter {
            $0.hasPrefix("E: ") || $0.hasPrefix("Error") || $0.hasPrefix("dpkg: error")
        }
        guard let lastError = errors.last ?? output.split(separator: "\n").last else { return own }
        return String(lastError.trimmingPrefix("E: ").trimmingPrefix("Error: "))
    }
}

extension StringProtocol {
    fileprivate func trimmingSuffix(_ suffix: String) -> String {
        hasSuffix(suffix) ? String(dropLast(suffix.count)) : String(self)
    }
}
