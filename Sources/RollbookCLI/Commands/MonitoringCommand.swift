import ArgumentParser
import ClusterModel
import Manifests

extension MonitoringFiles.Part: ExpressibleByArgument {}
extension MonitoringFiles.Form: ExpressibleByArgument {}

/// `monitoring`: prints what Prometheus needs to watch the cluster; contacts nothing.
struct MonitoringCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "monitoring",
        abstract: "Print a scrape configuration and alert rules for Prometheus, from the inventory.",
        discussion: "Docs/Monitoring.md says where each part goes."
    )

    @Argument(help: "What to print (else the scrape configuration and the rules).") var part: MonitoringFiles.Part?
    @Option(name: .customLong("format"), help: "Prometheus files, or Prometheus Operator resources.")
    var form: MonitoringFiles.Form = .prometheus
    @Option(name: [.customShort("i"), .long], help: "Inventory file.") var inventory: String?
    @Option(help: ArgumentHelp("Where Prometheus reaches this machine's node_exporter.", valueName: "host:port"))
    var controller: String?
    @Option(help: ArgumentHelp("The port of HAProxy's exporter.", valueName: "port")) var metricsPort = 8405
    @Option(help: "Namespace of the Operator resources and of the metrics account.") var namespace = "monitoring"
    @Option(
        help: ArgumentHelp(
            "Where Prometheus finds ca.crt and token (else /etc/prometheus/CLUSTER).",
            valueName: "folder"
        )
    )
    var credentials: String?

    @Option(
        name: .customLong("label"),
        help: ArgumentHelp("Label for Prometheus Operator's selectors; may be repeated.", valueName: "name=value")
    )
    var labels: [String] = []

    @Option(
        help: ArgumentHelp(
            "Parts whose metrics ports you have opened: \(ScrapeJob.closedParts.joined(separator: ", ")), all or none; "
                + "separated by commas. The others get no scrape job.",
            valueName: "parts"
        )
    )
    var opened = "all"

    private var openedParts: [String] { opened.split(separator: ",").map(String.init) }

    /// The parts that get no scrape job.
    var closedParts: [String] {
        openedParts.contains("all") ? [] : ScrapeJob.closedParts.filter { !openedParts.contains($0) }
    }

    func validate() throws {
        let known = ScrapeJob.closedParts + ["all", "none"]
        guard !openedParts.isEmpty, openedParts.allSatisfy(known.contains) else {
            throw ValidationError("--opened takes \(known.joined(separator: ", ")), separated by commas")
        }
        guard (1...65535).contains(metricsPort) else {
            throw ValidationError("--metrics-port takes a number from 1 to 65535")
        }
        guard namespace.wholeMatch(of: /[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?/) != nil else {
            throw ValidationError("--namespace takes lower-case letters, digits and '-'")
        }
        guard controller.map({ $0.wholeMatch(of: /([A-Za-z0-9.-]+|\[[0-9a-fA-F:]+\]):[0-9]{1,5}/) != nil }) != false
        else {
            throw ValidationError("--controller takes HOST:PORT, such as 10.0.0.5:9100")
        }
        guard credentials.map({ $0.hasPrefix("/") && $0 == $0.escapedOnOneLine }) != false else {
            throw ValidationError("--credentials takes an absolute path")
        }
        guard form == .prometheus || controller != nil || (part ?? .scrape) != .scrape else {
            throw ValidationError(
                "--format operator needs --controller HOST:PORT: to a pod, localhost is not this machine"
            )
        }
    }

    func run() throws {
        let surroundings = try Surroundings.current()
        let cluster = try ClusterContext.loadInventory(try InventoryFinder(surroundings).find(inventory), surroundings)
            .cluster
        let files = MonitoringFiles(
            cluster: cluster,
            form: form,
            jobs: ScrapeJob.all(
                in: cluster,
                balancerPort: metricsPort,
                controller: controller ?? "localhost:9100",
                closed: closedParts
            ),
            namespace: namespace,
            credentials: credentials ?? "/etc/prometheus/\(cluster.id)",
            labels: try assigned(labels, "--label")
        )
        let parts = part.map { [$0] } ?? [.scrape, .rules]
        try Terminal.machineAnswer(parts.map(files.text).joined(separator: "\n---\n"))
    }
}
