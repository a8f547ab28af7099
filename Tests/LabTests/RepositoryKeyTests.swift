import Foundation
import Testing

extension LabSuite {
    @Suite("the key of the package repository")
    struct RepositoryKeyTests {
        @Test(
            "that works is not replaced by an expired copy, and an expired one is renewed",
            arguments: ["valid", "expired"]
        )
        func moved(copy: String) async throws {
            let (lab, controller) = (Lab.here, try Controller())
            let made = try await controller.bash(
                "sh -e \(lab.scene("expired-key.sh")) \(Lab.minor(1).dropFirst(2)) \(copy) \(lab.state)/hosts/worker1/root"
            )
            try #require(made.code == 0, "\(made)")
            let step = "{ uses: package.repository, with: { version: \(Lab.minor(1)).0 } }"
            try controller.write(
                "format: 1\nrunbook: move\nsummary: s\nstages: [{ name: Move, on: worker1, steps: [\(step)] }]\n",
                to: "move.yaml"
            )
            let digest = "sha256sum /etc/apt/keyrings/mirror.gpg"
            let before = try await lab.shell("worker1", digest)
            let outcome = await Result {
                try await controller.run(["move.yaml"], killedIn: .eachKind)
                #expect(try await (lab.shell("worker1", digest) == before) == (copy == "valid"))
                let offer = try await lab.shell(
                    "worker1",
                    "apt-get update --error-on=any >&2; apt-cache madison kubeadm"
                )
                #expect(offer.contains("\(Lab.minor(1)).0-1.1"))
            }
            try await lab.shell(
                "worker1",
                "mv /root/kubernetes.list /etc/apt/sources.list.d/; rm -r /srv/mirror; apt-get update"
            )
            try outcome.get()
        }
    }
}
