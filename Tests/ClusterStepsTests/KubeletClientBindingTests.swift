import ClusterModel
import Testing

@testable import ClusterSteps

@Suite("The binding for kubectl logs")
struct KubeletClientBindingTests {
    @Test(
        "comes with a patch of each minor version",
        arguments: [
            ("1.32.13", false), ("1.33.11", false), ("1.33.12", true), ("1.34.7", false), ("1.34.8", true),
            ("1.35.5", true),
            ("1.36.0", false), ("1.36.1", true), ("1.37.0", true),
        ]
    )
    func created(version: String, isCreated: Bool) throws {
        #expect(KubeletClientBinding.isCreated(by: try #require(KubernetesVersion(version))) == isCreated)
    }
}
