/// A port of the load balancers that leads to a node port of the workers.
package struct IngressPort: Sendable, Hashable, Codable {
    package let port: Int
    package let nodePort: Int
    /// The path that the health check asks for over HTTP; nil to only connect.
    package var check: String?
    /// Where the health check goes; nil for `nodePort`.
    package var checkPort: Int?
    /// Whether connections begin with the PROXY protocol, which tells the client's address.
    package var proxyProtocol = false

    package init(port: Int, nodePort: Int) {
        self.port = port
        self.nodePort = nodePort
    }
}
