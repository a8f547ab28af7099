import ClusterModel
import RemoteShell
import RunEngine
import Testing

@testable import ClusterSteps

@Suite("What an upgrade from 1.33 to 1.34 does to kube-proxy and CoreDNS")
struct AddOnTests {
    private static let version = KubernetesVersion(1, 34, 3)

    private static func answer(of kubeadm: String) throws -> AddOnObjects.Value {
        try AddOnObjects(command: RemoteCommand(Script.addOnObjects)).parse(
            Fixtures.answer(AddOnObjects.name, "kubeadm-\(kubeadm)")
        )
    }

    /// The add-on as the new kubeadm sees it, after a replacement in the JSON of the cluster's objects.
    private func addOn(
        _ name: AddOn.Name,
        _ old: String = "",
        _ new: String = "",
        without kinds: [String] = [],
        isRemembered: Bool = true,
        configuration: String = "dns: {}"
    ) throws -> AddOn {
        var found = try Self.answer(of: "1.34")
        try #require(old.isEmpty || found.live.contains { $0.json.contains(old) }, "no object has \(old)")
        found.live = try found.live.filter { !kinds.contains($0["kind"]?.stringValue ?? "") }.map {
            old.isEmpty ? $0 : try JSONValue(json: $0.json.replacing(old, with: new))
        }
        let before = isRemembered ? try Self.answer(of: "1.33").plain[name.rawValue] : nil
        return try AddOn(name, found, before: before, configuration: JSONValue(yaml: configuration))
    }

    /// The only object that the upgrade writes.
    private func written(_ addOn: AddOn) throws -> String {
        try #require(addOn.updates.map(\.object.kind) == [addOn.name.workloadKind])
        return addOn.updates[0].new.json
    }

    @Test("without edits, both get all that the new kubeadm has, and the plan has no remark")
    func unedited() throws {
        let (proxy, dns) = (try addOn(.kubeProxy), try addOn(.coreDNS))
        #expect(proxy.remarks(upgradingTo: Self.version) + dns.remarks(upgradingTo: Self.version) == [])
        #expect(try written(proxy) == proxy.workload.live?.json.replacing(":v1.33.4", with: ":v1.34.3"))
        let new = try written(dns)
        #expect(new.contains("coredns:v1.12.1"))
        #expect(new.contains(#""name":"liveness-probe""#) && new.contains(#""port":"liveness-probe""#))
        #expect(proxy.lossByOldKubeadm == nil && dns.lossByOldKubeadm == nil)
    }

    @Test(
        "an empty mode of kube-proxy becomes iptables once kubeadm writes that, and no other mode changes",
        arguments: [("", "iptables", "iptables"), ("", "nftables", ""), ("", "", ""), ("ipvs", "iptables", "ipvs")]
    )
    func mode(own: String, ofKubeadm: String, result: String) throws {
        func with(_ mode: String, _ object: JSONValue) -> JSONValue {
            guard let text = object["data", "config.conf"]?.stringValue else { return object }
            var edited = object
            edited["data", "config.conf"] = .string(text.replacing(/\nmode: .*/, with: "\nmode: \"\(mode)\""))
            return edited
        }
        var found = try Self.answer(of: "1.34")
        found.live = found.live.map { with(own, $0) }
        found.plain = found.plain.mapValues { $0.map { with(ofKubeadm, $0) } }
        let proxy = try AddOn(.kubeProxy, found, before: nil, configuration: .null)
        let objects = proxy.updates.map(\.new) + found.live
        let texts = objects.compactMap { $0["data", "config.conf"]?.stringValue }
        let text = try #require(texts.first)
        #expect(BlockYAML(text)["mode"] ?? "" == result)
    }

    @Test("a repeated upgrade writes nothing", arguments: AddOn.Name.allCases)
    func repeated(name: AddOn.Name) throws {
        let first = try addOn(name)
        let second = try addOn(name, try #require(first.workload.live).json, try written(first))
        #expect(second.updates.isEmpty && second.remarks(upgradingTo: Self.version) == [])
    }

    @Test(
        "an edit is named and kept, beside the new version",
        arguments: [
            (AddOn.Name.coreDNS, #""memory":"170Mi""#, #""memory":"512Mi""#, "resources.limits.memory 512Mi"),
            (.coreDNS, #""limits":{"memory":"170Mi"},"requests""#, #""requests""#, "no resources.limits"),
            (.coreDNS, #""tolerations":[{"key""#, #""tolerations":[{"key":"infra"},{"key""#, "tolerations"),
            (.kubeProxy, #""nodeSelector":{"#, #""nodeSelector":{"a":"off","#, "nodeSelector.a off"),
            (.kubeProxy, #""env":["#, #""env":[{"name":"TOKEN","value":"secret"},"#, "env.TOKEN"),
        ]
    )
    func kept(name: AddOn.Name, old: String, new: String, remark: String) throws {
        let found = try addOn(name, old, new)
        #expect(found.remarks(upgradingTo: Self.version) == ["\(name.title) keeps its edits: \(remark)"])
        #expect(try written(found) == written(addOn(name)).replacing(old, with: new))
        #expect(found.lossByOldKubeadm == "drop the edits of \(name.title): \(remark)")
    }

    @Test("edits of the other objects are named, and these objects are not written")
    func otherObjects() throws {
        for (found, remark) in [
            (
                try addOn(.coreDNS, "forward . /etc/resolv.conf", "forward . 10.0.0.53"),
                "Corefile of the ConfigMap coredns"
            ),
            (
                try addOn(.coreDNS, #""namespaces"]"#, #""namespaces","nodes"]"#),
                "rules of the ClusterRole system:coredns"
            ),
            (try addOn(.coreDNS, without: ["Service"]), "no Service kube-dns"),
            (try addOn(.kubeProxy, "10.77.0.100", "127.0.0.1"), "kubeconfig.conf of the ConfigMap kube-proxy"),
        ] {
            #expect(found.remarks(upgradingTo: Self.version) == ["\(found.name.title) keeps its edits: \(remark)"])
            #expect(found.updates.map(\.object.kind) == [found.name.workloadKind])
        }
    }

    @Test("where an edit and kubeadm change the same field, or the old kubeadm is unknown, only the image changes")
    func onlyImage() throws {
        for found in [try addOn(.coreDNS, #""port":8080"#, #""port":8090"#), try addOn(.coreDNS, isRemembered: false)] {
            #expect(try written(found) == found.workload.live?.json.replacing(":v1.12.0", with: ":v1.12.1"))
        }
    }

    @Test("an own repository stays, with the new tag as that repository spells it")
    func ownRepository() throws {
        #expect(
            try addOn(.kubeProxy, "registry.k8s.io/", "mirror:5000/").newImage.text == "mirror:5000/kube-proxy:v1.34.3"
        )
        let hub = try addOn(.coreDNS, "registry.k8s.io/coredns/coredns:v", "coredns/coredns:")
        #expect(try written(hub).contains(#""image":"coredns/coredns:1.12.1""#))
    }

    @Test("what is not kubeadm's any more is left alone")
    func leftAlone() throws {
        let label = #""k8s-app":"kube-dns"},"name":"coredns""#
        for (found, standing) in [
            (try addOn(.kubeProxy, without: ["DaemonSet"]), AddOn.Standing.removed),
            (try addOn(.coreDNS, label, #""app.kubernetes.io/managed-by":"Helm","# + label), .managed(by: "Helm")),
            (try addOn(.coreDNS, label, #""kustomize.toolkit.fluxcd.io/name":"a","# + label), .managed(by: "Flux")),
            (try addOn(.coreDNS, configuration: "dns: { disabled: true }"), .disabled),
            (try addOn(.coreDNS, ":v1.12.0", ":v1.13.1"), .newer),
            (try addOn(.kubeProxy, ":v1.33.4", ":v1.33.4-fips"), .ownImage),
            (try addOn(.kubeProxy, ":v1.33.4", ":v1.33.4@sha256:0a"), .ownImage),
        ] {
            #expect(found.standing == standing)
            #expect(found.updates.isEmpty && found.remarks(upgradingTo: Self.version).count == 1)
            #expect(found.lossByOldKubeadm != nil)
        }
        #expect(try addOn(.kubeProxy, without: ["DaemonSet", "ConfigMap"]).lossByOldKubeadm == nil)
    }

    @Test("a kubeadm patch applies to a field that has no edit")
    func patched() throws {
        var found = try Self.answer(of: "1.34")
        found.patched["coredns"] = try found.plain["coredns"]?.map {
            try JSONValue(json: $0.json.replacing("170Mi", with: "300Mi"))
        }
        let dns = try AddOn(.coreDNS, found, before: Self.answer(of: "1.33").plain["coredns"], configuration: .null)
        #expect(try written(dns).contains("300Mi"))
    }

    @Test("the patch replaces only the changed part, and only the generation that was read")
    func patch() throws {
        let operations = try #require(try addOn(.kubeProxy).updates.first).patch.items
        #expect(operations.map { $0["op"]?.stringValue } == ["test", "add"])
        #expect(operations.map { $0["path"]?.stringValue } == ["/metadata/generation", "/spec"])
    }

    @Test(
        "a rollout is over when no old pod is left and a new one is ready",
        arguments: [
            (1, 2, 2, 2, "its rollout has not started"), (2, 3, 2, 1, "1 of 3 pods are still old"),
            (2, 1, 1, 0, "no new pod is ready"), (2, 3, 3, 2, ""),
        ]
    )
    func rollout(observed: Int, pods: Int, updated: Int, available: Int, problem: String) throws {
        let status =
            #""observedGeneration":\#(observed),"replicas":\#(pods),"updatedReplicas":\#(updated),"availableReplicas":\#(available)"#
        let deployment = try JSONValue(json: #"{"metadata":{"generation":2},"status":{\#(status)}}"#)
        #expect(AddOnProof.problem(ofRollout: deployment) ?? "" == problem)
    }
}
