import Foundation
import TestSupport
import Testing

extension Controller {
    /// `["NAME", "KEY=VALUE", "--option"]` as arguments of `run` or `plan`.
    static func arguments(_ words: [String]) -> [String] {
        words.flatMap { $0.contains("=") && !$0.hasPrefix("-") ? ["--set", $0] : [$0] }
    }

    /// Runs a runbook; it must end with `code`, and say `saying`.
    @discardableResult
    func run(_ words: [String], code: Int = 0, saying: String = "rollbook") async throws -> Answer {
        let answer = try await longProcess(["run"] + Self.arguments(words) + ["--yes"]).run()
        try require(answer, code: code, saying: saying)
        return answer
    }

    /// Runs a runbook to its end, killed in its steps and resumed; returns the kinds of step that were hit.
    @discardableResult
    func run(
        _ words: [String],
        killedIn density: StepKills.Density,
        atLeast leastKills: Int = 1,
        saying: String = "rollbook"
    ) async throws -> Set<String> {
        let kills = StepKills(density, of: self)
        var answer = try await longProcess(["run"] + Self.arguments(words) + ["--yes"]).run {
            try await kills.watch($0)
        }
        while answer.code == -9 {
            try await kills.noteKill()
            let run = try #require(await kills.runID)
            answer = try await longProcess(["resume", run]).run { try await kills.watch($0) }.following(answer)
        }
        try require(answer, code: 0, saying: saying)
        #expect(try await runs().first?.status == "done")
        try await kills.expectEveryPlaceHit()
        #expect(await kills.count >= leastKills)
        return await kills.kinds
    }

    /// Presses Ctrl-C when a line has these words; returns the last line of the stopped run.
    func run(_ words: [String], interruptedAt moment: String) async throws -> String {
        let answer = try await longProcess(["run"] + Self.arguments(words) + ["--yes"]).run { running in
            try await running.line(with: moment, within: .seconds(900))
            try running.interrupt()
        }
        try require(answer, code: 130, saying: " stopped on ")
        return String(try #require(answer.lines.last))
    }

    private func longProcess(_ arguments: [String]) -> Process {
        var process = process(arguments)
        process.deadline = .seconds(2700)
        return process
    }

    private func require(_ answer: Answer, code: Int, saying: String) throws {
        print(answer.lines.last ?? answer.errors.split(separator: "\n").last ?? "")
        try #require(answer.code == code && (answer.output + answer.errors).contains(saying), "\(answer)")
    }

    /// Continues the last run, which may take minutes.
    func resume(_ options: String...) async throws -> Answer {
        var process = process(["resume"] + options)
        process.deadline = .seconds(600)
        return try await process.run()
    }

    /// Types the command that a held run has printed in its last line; it must succeed.
    func followLastLine(of answer: Answer) async throws {
        let command = try #require(answer.output.firstMatch(of: /Next: rollbook (.*)/), "\(answer)").1
        let followed = try await bash(#""$ROLLBOOK" \#(command) --yes"#, deadline: .seconds(900))
        print(followed.output)
        try #require(followed.code == 0, "\(followed)")
    }

    /// Its plan has nothing to do.
    func expectIdle(_ words: String...) async throws {
        let answer = try await process(["plan", "--check"] + Self.arguments(words)).run()
        #expect(answer.code == 0, "\(answer)")
    }

    func abandonLast() async throws {
        guard let last = try await rollbook("runs", "--format", "json").decode(RunList.self).runs.first,
            last.status == "held"
        else { return }
        let answer = try await rollbook("abandon", last.run, "--yes")
        #expect([0, 13].contains(answer.code), "\(answer)")
    }

    /// Names a folder or a URL as `cluster.binaries`.
    func takeBinaries(from place: String) throws {
        let others = text(of: inventory).replacing(/\n  binaries: .*/, with: "")
        try write(others.replacing("\ncluster:\n", with: "\ncluster:\n  binaries: \(place)\n"), to: "inventory.yaml")
    }

    /// Signs what `certificates-request` wrote to the folder `out`, with the CAs of master1.
    func signRequests(options: String = "-copy_extensions copy") async throws {
        let answer = try await bash(
            """
            set -eo pipefail
            \(lab.tool) exec master1 tar -C /etc/kubernetes -ch pki | tar -x
            for request in out/*/*/*.csr; do
                ca=$(basename ${request%/*}); ca=pki/${ca/etcd-/etcd/}
                openssl x509 -req -in $request -out ${request%csr}crt -days 365 -CA $ca.crt -CAkey $ca.key \(options)
            done
            """,
            environment: ProcessInfo.processInfo.environment
        )
        try #require(answer.code == 0, "\(answer)")
    }

    func write(_ text: String, to name: String) throws {
        try Data(text.utf8).write(to: URL(filePath: "\(folder.path)/\(name)"))
    }
}

extension Lab {
    /// The path of a file in `Tests/Lab/scenes`.
    func scene(_ name: String) -> String {
        URL(filePath: tool).deletingLastPathComponent().appending(path: "scenes/\(name)").path
    }

    /// Runs a script of that folder on hosts.
    func play(_ name: String, on hosts: [String], _ arguments: String...) async throws {
        for host in hosts { try await run(["exec", host, "sh", "-ec", text(of: scene(name)), "-"] + arguments) }
    }

    @discardableResult
    func kubectl(_ line: String) async throws -> String {
        try await run(["kubectl"] + line.split(separator: " ").map(String.init))
    }

    /// Runs `body` beside an S3 server on the loopback; it gets the place for copies, and the path of rclone's configuration.
    func withS3(_ body: @Sendable @escaping (String, String) async throws -> Void) async throws {
        let storage = try TemporaryFolder()
        let server = Process(
            program: "/bin/sh",
            arguments: [
                "-ec",
                """
                umask 077; mkdir -p data/bucket
                printf '%s\\n' '[s3]' type=s3 provider=Other access_key_id=rollbook secret_access_key=not-a-secret endpoint=http://127.0.0.1:8088 >rclone.conf
                exec "$0" serve s3 data --auth-key rollbook,not-a-secret --addr 127.0.0.1:8088
                """,
                try await run("rclone").trimmingCharacters(in: .newlines),
            ],
            environment: ProcessInfo.processInfo.environment,
            directory: storage.path,
            deadline: .seconds(1500)
        )
        _ = try await server.run { running in
            try await running.line(with: "Starting s3 server")
            try await body("rclone:s3:bucket/rollbook", storage.path + "/rclone.conf")
            try running.kill()
        }
    }

    /// Runs `body` while the cluster has an aggregated API.
    func withAggregatedAPI(_ body: @Sendable @escaping () async throws -> Void) async throws {
        _ = try await helper("aggregated-api", []).run { running in
            try await running.line(with: "available")
            var failure: (any Error)?
            do { try await body() } catch { failure = error }
            try await kubectl("delete apiservice v1.lab.example")
            try running.kill()
            if let failure { throw failure }
        }
    }

    func apply(_ name: String) async throws {
        try await shell(
            "master1",
            #"printf %s "$1" | kubectl --kubeconfig /etc/kubernetes/admin.conf apply -f -"#,
            text(of: scene(name))
        )
    }
}

extension Answer {
    /// The seconds for which a run's last line says that the API was stopped.
    func reportedOutage() throws -> Double {
        let time = try #require(lines.last?.firstMatch(of: /kept the API stopped for (?:(\d+)m)?([\d.]+)s/), "\(self)")
        return (time.1.flatMap { Double($0) } ?? 0) * 60 + (try #require(Double(time.2)))
    }
}
