import ClusterModel
import RunEngine

/// Upgrades kube-proxy and CoreDNS in kubeadm's place, because kubeadm replaces edited objects and recreates removed ones.
///
/// The old kubeadm says what it writes before it is replaced, and the new one says so after the last master. Only the difference goes
/// into the cluster's objects, so no pod ever runs without the operator's edits. The old answer waits in a ConfigMap, where any later
/// run finds it, and from which a restore of the earlier backup removes it.
struct AddOnUpgrade {
    let version: KubernetesVersion
    /// Nil for the inventory's folder.
    var patches: String?

    private static let timeout = Duration.minutes(2)

    /// Whether the new kubeadm can leave the add-ons alone; before 1.32, it upgrades them as part of the control plane.
    var replacesKubeadm: Bool { version.minor >= 32 }

    /// What a master's plan says about the add-ons.
    ///
    /// - Throws: a refusal if a kubeadm before 1.32 would lose something, unless `accepted` names that add-on.
    func remarks(on master: Host, accepting accepted: [String], _ facts: any FactReader) async throws -> [PlannedChange]
    {
        if replacesKubeadm, facts.ignored.contains(.addOns) {
            return [PlannedChange("ignored: kube-proxy and CoreDNS stay as they are")]
        }
        let addOns: [AddOn]
        do { addOns = try await self.addOns(for: master, facts) } catch {
            // This is no refusal, because the upgrade may be what repairs this master's API server.
            let fate = replacesKubeadm ? "any edits are kept" : "kubeadm \(version) drops any edits"
            return [PlannedChange("kube-proxy and CoreDNS were not compared, and \(fate): \(Self.reason(of: error))")]
        }
        guard replacesKubeadm else { return try losses(of: addOns, accepting: accepted) }

        // The tag of CoreDNS is known only to the new kubeadm.
        let mirrored = addOns.filter { $0.name == .kubeProxy && $0.isUpgraded && $0.hasOwnRepository }
        let ofImages = try await facts.require(images: mirrored.map(\.newImage.text), on: master.name)
        return ofImages + addOns.flatMap { $0.remarks(upgradingTo: version) }.map { PlannedChange($0) }
    }

    /// Without patches, the same kubeadm writes the same add-ons on every master, so a plan renders them only on the first.
    private func addOns(for master: Host, _ facts: any FactReader) async throws -> [AddOn] {
        func rendered(on host: Host) async throws -> [AddOn] {
            try await AddOn.all(at: version, patches: patches, KubernetesAPI(on: host, in: facts.cluster), facts)
        }
        func kubeadm(on host: Host) async -> KubernetesVersion? {
            guard case .seen(let packages) = await UnboundFacts(facts).look(at: KubernetesPackages(), on: host.name)
            else { return nil }
            return packages.version(of: "kubeadm")
        }
        let folder = patches ?? facts.cluster.paths.patches ?? ""
        guard folder.isEmpty, let first = facts.cluster.hosts(in: .master).first,
            let own = await kubeadm(on: master), await kubeadm(on: first) == own
        else { return try await rendered(on: master) }
        do { return try await rendered(on: first) } catch { return try await rendered(on: master) }
    }

    private func losses(of addOns: [AddOn], accepting accepted: [String]) throws -> [PlannedChange] {
        let losses = addOns.compactMap { addOn in addOn.lossByOldKubeadm.map { (name: addOn.name.rawValue, text: $0) } }
        let refused = losses.filter { !accepted.contains($0.name) }
        guard refused.isEmpty else {
            let names = (accepted + refused.map(\.name)).joined(separator: ",")
            throw OperatorMessage(
                .refused,
                "kubeadm \(version) cannot skip add-ons, and would \(refused.map(\.text).joined(separator: "; and "))",
                state: "Nothing was changed",
                next: "if an add-on was removed, delete its ConfigMap in kube-system too; "
                    + "otherwise save it, add --accept-loss \(names), and restore it after the last master"
            )
        }
        return losses.map { PlannedChange("accepted: kubeadm will \($0.text)") }
    }

    /// Saves what a master's kubeadm writes, unless it is the new one already, or an earlier master has done so.
    ///
    /// If this master cannot answer, the next one is asked. Without any answer, the add-ons only get their new images.
    func remember(on master: Host, _ context: StepContext) async throws {
        let api = KubernetesAPI(on: master, in: context.cluster)
        let record = ConfigMapText.addOnsBeforeUpgrade(api)
        let facts = context.freshFacts()
        guard !context.isAttaching else { return }
        guard try await facts.read(KubernetesPackages(), on: master.name).version(of: "kubeadm") != version else {
            return
        }
        guard case .seen(let saved) = await facts.look(at: record, on: master.name), saved.isEmpty,
            let addOns = try? await AddOn.all(at: version, patches: patches, api, facts)
        else { return }
        var before = JSONValue.object([:])
        for addOn in addOns { before[addOn.name.rawValue] = .array(addOn.objects.compactMap(\.before)) }
        let map = JSONValue.object([
            "apiVersion": .string("v1"), "kind": .string("ConfigMap"),
            "metadata": .object(["name": .string(record.map)]),
            "data": .object([record.key: .string(before.inOneLine)]),
        ])
        let apply = [
            "-n", record.namespace, "apply", "--server-side", "--force-conflicts", "--validate=false", "-f", "-",
        ]
        try await api.kubectl(apply, input: map.inOneLine, in: context)
    }

    /// The nodes whose API server is older than the version; kube-proxy must not be newer than any API server.
    func mastersBehind(_ api: KubernetesAPI, _ facts: any FactReader) async throws -> [String] {
        let servers = try await facts.read(StaticPods(api), on: api.master.name).pods
            .filter { $0.component == "kube-apiserver" }
        return servers.filter { server in
            KubernetesVersion(AddOn.Image(server.image).tag).map { $0 < version } ?? true
        }.map(\.node)
    }

    /// Whether all masters have the version, and the add-ons still wait for it.
    func isUnfinished(_ facts: any FactReader) async throws -> Bool {
        let api = try await KubernetesAPI.chosen(facts)
        guard try await mastersBehind(api, facts).isEmpty else { return false }
        return try await !ConfigMapText.addOnsBeforeUpgrade(api).read(facts).isEmpty
    }

    /// Upgrades the add-ons if all masters have the version; safe to repeat.
    ///
    /// - Returns: the masters that are still behind.
    @discardableResult
    func run(_ context: StepContext) async throws -> [String] {
        // An API server may have only just started, and another client may change an object meanwhile.
        try await context.wait(
            within: Self.timeout,
            every: .seconds(3),
            failure: "kube-proxy and CoreDNS are not upgraded",
            then: .resume(when: "afterwards", or: .ignore(Guess.addOns.rawValue, why: "To leave them as they are"))
        ) { () -> Awaited<[String]> in
            do { return .done(try await attempt(context)) } catch {
                try Task.checkCancellation()
                return .notYet(Self.reason(of: error), next: "fix that")
            }
        }
    }

    private func attempt(_ context: StepContext) async throws -> [String] {
        let facts = context.freshFacts()
        let api = try await KubernetesAPI.chosen(facts)
        let behind = try await mastersBehind(api, facts)
        guard behind.isEmpty else { return behind }

        for update in try await AddOn.all(at: version, patches: patches, api, facts).flatMap(\.updates) {
            context.progress("upgrading the \(update.object.kind) \(update.object.name)")
            try await write(update, api, context)
        }
        let record = ConfigMapText.addOnsBeforeUpgrade(api)
        try await api.kubectl(
            ["-n", record.namespace, "delete", "configmap", record.map, "--ignore-not-found"],
            in: context
        )
        return []
    }

    private func write(_ update: AddOn.Update, _ api: KubernetesAPI, _ context: StepContext) async throws {
        guard update.object.live != nil else {
            try await api.kubectl(["create", "-f", "-"], input: update.new.inOneLine, in: context)
            return
        }
        let object = [update.object.kind.lowercased(), update.object.name]
        try await api.kubectl(
            ["-n", "kube-system", "patch"] + object + ["--type=json", "--patch-file=/dev/stdin"],
            input: update.patch.inOneLine,
            in: context
        )
    }

    static func reason(of error: any Error) -> String {
        let message = (error as? FactFailure)?.message ?? (error as? any OperatorMessageConvertible)?.operatorMessage
        return message?.event ?? "\(error)"
    }
}
