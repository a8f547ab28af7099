import Foundation
import Testing

extension LabSuite {
    /// Each runbook once, on whatever cluster runs; `Tests/Lab/tour.toml` has the order.
    ///
    /// A test gives its runbook work, checks the effect without Rollbook, and leaves a working cluster for the next. They work on master2
    /// and worker1, because the measuring clients need master1, master3 and worker2.
    @Suite("the tour")
    struct TourTests {
        let lab = Lab.here
        let controller: Controller
        let drill: EtcdDrill

        init() async throws {
            drill = try await EtcdDrill(.lasting("tour"))
            controller = drill.controller
            if ["kubespray", "named-endpoint"].contains(Lab.layout) { try controller.addDrainHook() }
        }

        /// Runs a runbook, and prints where its time went.
        @discardableResult
        func run(_ words: [String], saying: String = "rollbook") async throws -> Answer {
            let answer = try await controller.run(words, saying: saying)
            print(answer.errors + (try await controller.rollbook("show", "--times").output))
            return answer
        }

        /// The same, and no request may fail through the VIP or from a pod.
        func runUnnoticed(_ words: [String], saying: String = "rollbook") async throws {
            try await Clients.undisturbed(by: words[0], fromPod: true) { try await run(words, saying: saying) }
        }

        /// What a script prints on each of these hosts.
        func outputs(of script: String, on hosts: [String] = UpgradeDrill.masters) async throws -> [String] {
            var all: [String] = []
            for host in hosts { all.append(try await lab.shell(host, script)) }
            return all
        }

        /// Every API server is ready, every node is in service, a new pod starts, and pods on different nodes reach each other.
        func expectWorkingCluster() async throws {
            for master in 11...13 {
                #expect(try await lab.kubectl("--server https://10.77.0.\(master):6443 get --raw /readyz") == "ok")
            }
            #expect(try await lab.kubectl("get nodes").ranges(of: " Ready ").count == 5)
            try await lab.kubectl("-n demo rollout restart deployment/solo")
            try await lab.kubectl("--request-timeout 0 -n demo rollout status deployment/solo --timeout 2m")
            try await lab.play("pods-reach-each-other.sh", on: ["master1"])
        }

        /// The age and the kind of the newest backup depend on the tests before.
        func waitUntilHealthy() async throws { try await Controller().waitUntilWell() }

        /// A cluster without packages needs a source for kubeadm and the kubelet.
        func offerBinaries() async throws {
            guard Self.hasPlainBinaries else { return }
            try controller.takeBinaries(from: try await lab.run("releases").trimmingCharacters(in: .newlines))
        }

        static let hasPlainBinaries = ["binaries", "kubespray"].contains(Lab.layout)
        static let recovered = "the cluster is up, and the repaired hosts serve"
    }
}
