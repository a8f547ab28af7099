import ClusterModel
import RunEngine

extension ConfigurationChange {
    /// The parameters of a step, plus the component's section of its `file` as `change`.
    static func completing(
        _ parameters: [String: JSONValue],
        for program: Program,
        at location: SourceLocation,
        _ views: StepServices
    ) throws -> [String: JSONValue] {
        let settings = try ControlPlaneSettings.named(in: parameters, at: location, views)
        guard let change = settings.change(of: program) else { return parameters }
        return parameters.merging(["change": try JSONValue(encoding: change)]) { $1 }
    }

    /// A key that does not yet have the wanted value; `new` is nil to remove the key.
    private typealias Difference = (path: [String], old: JSONValue?, new: String?)

    private func differences(from configuration: JSONValue) throws -> [Difference] {
        let gone = removed.compactMap { configuration.path(called: $0) }
        let other = try entries.filter { try !$0.isMet(by: configuration.value(at: $0.path)) }
        return gone.map { ($0, configuration.value(at: $0), nil) }
            + other.map { ($0.path, configuration.value(at: $0.path), $0.value) }
    }

    /// A configuration with this change; every other line stays as it is.
    func applied(to text: String) throws -> String {
        let before = try JSONValue(yaml: text)
        let wanted = try differences(from: before)
        guard !wanted.isEmpty else { return text }
        var edited = BlockYAML(text)
        for difference in wanted { try edited.replace(difference.path, with: difference.new) }

        // The edit works on lines, so parse the result to verify that exactly the wanted keys changed.
        let paths = wanted.map(\.path)
        guard let after = try? JSONValue(yaml: edited.text), try differences(from: after).isEmpty,
            before.leaves(besides: paths) == after.leaves(besides: paths)
        else {
            throw OperatorMessage.refusal(
                "the configuration of \(program.subject) is written in a way that cannot be edited",
                next: "write it in block style, one key per line"
            )
        }
        return edited.text
    }

    /// The lines of a plan.
    func diff(from text: String) throws -> [String] {
        try differences(from: JSONValue(yaml: text)).flatMap { path, old, new in
            let name = path.joined(separator: ".")
            // This key may hold a credential.
            guard path.first != "staticPodURLHeader" else { return ["\(new == nil ? "-" : "+") \(name): (not shown)"] }
            return [old.map { "- \(name): \($0.inOneLine)" }, new.map { "+ \(name): \($0)" }].compactMap(\.self)
        }
    }
}

extension ConfigurationChange.Program {
    var subject: String { self == .kubelet ? "the kubelet" : "kube-proxy" }

    /// A configuration that sets nothing.
    var emptyConfiguration: String {
        switch self {
        case .kubelet: "apiVersion: kubelet.config.k8s.io/v1beta1\nkind: KubeletConfiguration\n"
        case .kubeProxy: "apiVersion: kubeproxy.config.k8s.io/v1alpha1\nkind: KubeProxyConfiguration\n"
        }
    }
}

extension ConfigurationChange.Entry {
    /// kubeadm and the kubelet spell durations in their own way, such as 5m0s for 5m.
    func isMet(by found: JSONValue?) throws -> Bool {
        let wanted = try JSONValue(yaml: value)
        if let seconds = Self.seconds(wanted), seconds == Self.seconds(found) { return true }
        return wanted == found
    }

    private static func seconds(_ value: JSONValue?) -> Double? {
        guard let text = value?.stringValue, text.wholeMatch(of: /([0-9.]+(ms|s|m|h))+/) != nil else { return nil }
        let units = ["ms": 0.001, "s": 1, "m": 60, "h": 3600]
        return text.matches(of: /([0-9.]+)(ms|s|m|h)/).reduce(0) {
            $0 + (Double($1.1) ?? 0) * (units[String($1.2)] ?? 0)
        }
    }
}

extension JSONValue {
    var inOneLine: String { stringValue ?? String(decoding: CanonicalJSON.bytes(of: self), as: UTF8.self) }

    /// The keys that a name with dots stands for, such as `evictionHard` and `memory.available`; nil if it has no such value.
    fileprivate func path(called name: String) -> [String]? {
        guard let entries = objectValue else { return nil }
        if entries[name] != nil { return [name] }
        for (key, inner) in entries where name.hasPrefix(key + ".") {
            if let rest = inner.path(called: String(name.dropFirst(key.count + 1))) { return [key] + rest }
        }
        return nil
    }

    /// All values by their paths, without those at and below some paths.
    fileprivate func leaves(besides paths: [[String]], at path: [String] = []) -> [[String]: JSONValue] {
        if self == .null || paths.contains(path) { return [:] }
        guard let entries = objectValue else { return [path: self] }
        return entries.reduce(into: [:]) { $0.merge($1.value.leaves(besides: paths, at: path + [$1.key])) { $1 } }
    }
}
