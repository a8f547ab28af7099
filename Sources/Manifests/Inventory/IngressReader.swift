import ClusterModel
import YAMLParser

/// Reads `ingress`.
struct IngressReader {
    let shape: ClusterShape
    let groups: HostGroups

    /// Nil for none.
    func read(_ top: Section) -> [IngressPort]? {
        var ports: [IngressPort] = []
        for (index, node) in top.list("ingress").enumerated() {
            guard let section = Section(node, path: "ingress[\(index)]", log: top.log), let entry = entry(section)
            else { continue }
            if ports.contains(where: { $0.port == entry.port }) {
                top.log.error("'\(section.name("port"))': \(entry.port) appears twice", at: section.keyMark("port"))
            }
            ports.append(entry)
        }
        guard !ports.isEmpty else { return nil }
        if groups.lacks(.loadBalancer) {
            top.log.error(
                "'ingress' needs load balancers",
                at: top.keyMark("ingress"),
                suggestion: "list them under 'loadBalancers:'"
            )
        }
        return ports
    }

    private func entry(_ section: Section) -> IngressPort? {
        let port = port("port", of: section, besides: shape.loadBalancerPort ?? shape.apiPort)
        let nodePort = self.port("nodePort", of: section, besides: shape.apiPort)
        let check = section.string("check")
        let checkPort = section.integer("checkPort", in: 1...65535)
        let proxyProtocol = section.boolean("proxyProtocol")
        section.finish()
        // It becomes a word of HAProxy's configuration.
        if let check, check.value.wholeMatch(of: /\/[A-Za-z0-9._~\/?=&-]*/) == nil {
            section.log.error(
                "'\(section.name("check"))' expects the path of a URL",
                at: check.mark,
                suggestion: "write it like /healthz, with letters, digits and . _ ~ / ? = & -"
            )
        }
        guard let port, let nodePort else { return nil }
        var entry = IngressPort(port: port, nodePort: nodePort)
        entry.check = check?.value
        entry.checkPort = checkPort?.value
        entry.proxyProtocol = proxyProtocol?.value ?? false
        return entry
    }

    private func port(_ key: String, of section: Section, besides api: Int) -> Int? {
        if !section.has(key) { section.missing(key) }
        guard let found = section.integer(key, in: 1...65535) else { return nil }
        if found.value == api { section.log.error("'\(section.name(key))': \(api) is the API's port", at: found.mark) }
        return found.value
    }
}
