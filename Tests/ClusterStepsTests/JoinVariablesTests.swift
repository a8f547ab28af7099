import ClusterModel
import TestSupport
import Testing

@testable import ClusterSteps

@Suite("The proxy variables of a new master")
struct JoinVariablesTests {
    @Test("only a list of exceptions that names the older master gets the new one")
    func exceptions() {
        let masters = Cluster.sample().hosts(in: .master)
        let (old, new) = (masters[0].clusterAddress, masters[1].clusterAddress)
        func joined(_ line: String) -> String { JoinNode.proxyVariable(line, of: masters[0], for: masters[1]) }
        #expect(joined("no_proxy=localhost, \(old)") == "no_proxy=localhost, \(old),\(new)")
        for line in ["NO_PROXY=10.0.0.0/8", "NO_PROXY=\(old),\(new)", "HTTPS_PROXY=\(old)"] {
            #expect(joined(line) == line)
        }
    }
}
