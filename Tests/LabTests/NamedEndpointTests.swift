import Foundation
import TestSupport
import Testing

extension LabSuite {
    /// This needs `lab up --layout named-endpoint`.
    @Suite("a load balancer that is known only by its DNS name")
    struct NamedEndpointTests {
        private let lab = Lab.here

        @Test("health tries the name, a hook drains the load balancer, and no plan warns of it")
        func probed() async throws {
            try #require(Lab.layout == "named-endpoint", "lab up --layout named-endpoint")
            let controller = try Controller()
            try await controller.backup()
            let well = try await controller.rollbook("health")
            #expect(well.code == 0 && well.output.contains(" k8s-api:6443 answers"), "\(well)")

            try controller.addDrainHook()
            let renewal = ["certificates-renew", "--within", "400d", "--on", "master2"]
            let plan = try await controller.process(["plan", "--verbose"] + renewal).run()
            #expect(plan.output.contains("through k8s-api:6443") && !plan.output.contains("WARNING"), "\(plan)")
            try await Clients.undisturbed(by: "a load balancer that a hook drains") {
                try await controller.run(renewal, saying: " writes failed")
            }

            try await lab.with("service stop lb1 haproxy", "service stop lb2 haproxy") {
                let dead = try await controller.rollbook("health")
                #expect(dead.code == 4 && dead.output.contains("no API server answers through k8s-api:6443"), "\(dead)")
            }
        }
    }
}
