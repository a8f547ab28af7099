import ArgumentParser
import ClusterModel
import ClusterSteps
import RunEngine

/// `bundle`: logs and state of all hosts in one archive, over SSH alone; changes nothing.
struct BundleCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "bundle",
        abstract: "Collect logs and state of all hosts into one archive, without secrets; changes nothing.",
        discussion:
            "Exit code 0: the bundle has every host, healthy or not; 13: it was written, but hosts are missing."
    )

    @OptionGroup var cluster: ClusterOptions
    @Option(help: ArgumentHelp("How far back logs go: 30m, 2h, 1d.", valueName: "duration")) var since = "2h"
    @Option(
        help: ArgumentHelp(
            "MiB of logs from each host; the newest lines stay (else 8, less above 32 hosts).",
            valueName: "MiB"
        )
    )
    var limit: Int?
    @Option(help: ArgumentHelp("The new archive (else rollbook-bundle-CLUSTER-TIME.tar.gz here).", valueName: "file"))
    var output: String?

    /// All logs are in memory until their secrets are known.
    private static let usualTotal = 256 << 20

    func validate() throws {
        guard (1...256).contains(limit ?? 1) else { throw ValidationError("--limit takes a number from 1 to 256") }
    }

    func run() async throws {
        guard let span = parseDuration(since), span > .zero, span <= .days(366) else {
            throw OperatorMessage(
                .usage,
                at: "--since \(since)",
                "is not a duration of up to a year",
                next: "write 30m, 2h or 1d"
            )
        }
        let surroundings = try Surroundings.current()
        let context = try ClusterContext.load(cluster, surroundings)
        let (time, id) = (surroundings.time, context.cluster.id)
        let archive = try BundleArchive(
            surroundings.absolute(output ?? "rollbook-bundle-\(id)-\(time.now.compact).tar.gz")
        )
        let start = UTCMoment(milliseconds: time.now.milliseconds - span.milliseconds)
        let bytes = limit.map { $0 << 20 } ?? min(8 << 20, Self.usualTotal / context.cluster.hosts.count)
        let extent = BundlePart.Extent(since: span, bytes: bytes)

        async let ofHosts = BundlePart.ofHosts(
            in: context.cluster,
            extent,
            over: context.connections,
            parallel: context.parallel,
            time: time
        )
        let reading = await HealthReading(context, inventory: cluster.inventory, state: cluster.state.stateDir)
        let ofAPI = await BundlePart.ofAPI(reading.health, extent, over: context.connections, time: time)
        let parts = await ofHosts + [ofAPI]
        await context.connections.close()

        let runs = RunEvents(state: surroundings.stateDirectory(cluster.state.stateDir), cluster: id, since: start)
        let view = try BundleView(reading.view(isVerbose: true), parts, runs: runs.all, since: start)
        let size = try await archive.write(view.files)
        switch cluster.state.format {
        case .text: Terminal.answer(view.text(archive: archive.path, page: archive.page, bytes: size))
        case .json: try JSONAnswer.print(view.json(archive: archive.path, bytes: size))
        }
        guard view.exitCode == .done else { throw CommandEnding(code: view.exitCode) }
    }
}
