import Foundation
import Testing

/// What `health --format json` says, as far as tests look at it.
struct HealthAnswer: Decodable, CustomStringConvertible {
    struct Effect: Decodable { let what: String }
    struct Cause: Decodable {
        let part: String
        let hosts: [String]
        let what: String
        let next: String
        let effects: [Effect]
    }
    struct Point: Decodable {
        let host: String
        let what: String
    }
    struct Losses: Decodable { let masters: Int }

    let verdict: String
    let causes: [Cause]
    let singlePoints: [Point]
    let canLose: Losses

    /// Each as `PART HOSTS: WHAT <- EFFECT <- …`.
    var lines: [String] {
        causes.map {
            (["\($0.part) \($0.hosts.joined(separator: ",")): \($0.what)"] + $0.effects.map(\.what)).joined(
                separator: " <- "
            )
        }
    }

    var description: String { "\(verdict): \(lines.joined(separator: "\n  "))" }
}

extension Controller {
    /// A controller whose runs wait only 90 s for a cluster that has got worse.
    static func impatient() throws -> Controller {
        let controller = try Controller()
        let inventory = text(of: controller.inventory).replacing("cluster:\n", with: "cluster:\n  settleTimeout: 90s\n")
        try controller.write(inventory, to: "inventory.yaml")
        return controller
    }

    /// Runs `health`.
    ///
    /// Most controllers of tests have made no backup, which is then silenced as an operator would.
    func health(options: String...) async throws -> Answer {
        guard names(in: "").isEmpty else { return try await process(["health"] + options).run() }
        try write(text(of: inventory) + "\nsilence: { backup: this controller makes none }\n", to: "silenced.yaml")
        return try await process(["health", "--inventory", "silenced.yaml"] + options).run()
    }

    /// Asks until the answer fits: Kubernetes takes its time to notice a fault, and to get over one.
    @discardableResult
    func health(until title: String, _ fits: (HealthAnswer) -> Bool) async throws -> HealthAnswer {
        let end = ContinuousClock.now + .seconds(240)
        while true {
            let answer = try await health(options: "--format", "json")
            let told = try answer.decode(HealthAnswer.self)
            #expect(answer.code == ["well": 0, "degraded": 13, "down": 4][told.verdict], "\(answer)")
            if fits(told) { return told }
            guard ContinuousClock.now < end else { throw TooLate(description: "\(title): health still says \(told)") }
            try await Task.sleep(for: .seconds(2))
        }
    }

    func waitUntilWell() async throws { try await health(until: "well") { $0.verdict == "well" && $0.causes.isEmpty } }

    /// Makes a bundle, and unpacks it; returns the command's answer and the folder.
    func bundle(_ options: String...) async throws -> (answer: Answer, folder: String) {
        let name = "bundle-\(UUID().uuidString)"
        let answer = try await process(["bundle", "--output", name + ".tar.gz"] + options).run()
        try #require(try await bash("tar -xzf \(name).tar.gz").code == 0, "\(answer)")
        return (answer, "\(folder.path)/\(name)")
    }
}
