import ClusterModel

/// The files with which Prometheus, or its operator, watches a cluster.
struct MonitoringFiles {
    enum Part: String, CaseIterable { case scrape, rules, settings, access }
    enum Form: String, CaseIterable { case prometheus, `operator` }

    let cluster: Cluster
    let form: Form
    let jobs: [ScrapeJob]
    /// The namespace of the Prometheus Operator resources, and of the account whose token reads metrics.
    let namespace: String
    /// Where Prometheus finds `ca.crt` and `token`.
    let credentials: String
    /// The labels by which Prometheus Operator selects its resources.
    var labels: [String: String] = [:]

    private static let account = "rollbook-metrics"

    func text(of part: Part) -> String {
        let lines: [String] =
            switch (part, form) {
            case (.scrape, .prometheus): ["scrape_configs:"] + jobs.flatMap(scrapeConfiguration).indented
            case (.scrape, .operator): Array(jobs.map(scrapeResource).joined(separator: ["---"]))
            case (.rules, .prometheus): groups
            case (.rules, .operator): head("v1", "PrometheusRule", "rollbook-\(cluster.id)") + groups.indented
            case (.settings, _): settings
            case (.access, _): access
            }
        return lines.joined(separator: "\n")
    }

    private var groups: [String] {
        let rules = AlertRule.all(of: cluster.id).flatMap { rule in
            [
                "- alert: \(rule.name)", "  expr: \(rule.expression.quoted)", "  for: \(rule.wait)",
                "  labels: { severity: \(rule.severity) }", "  annotations:",
                "    summary: \(rule.summary.replacing("HOST", with: "{{ $labels.host }}").quoted)",
                "    next: \(rule.next.quoted)",
            ]
        }
        return ["groups:", "  - name: rollbook-\(cluster.id)", "    rules:"] + rules.indented.indented.indented
    }

    private func targets(of job: ScrapeJob) -> [String] {
        job.targets.map { target in
            // The samples of `health` have `cluster` and `host` themselves.
            let id = cluster.id.text.quoted
            let labels =
                job.isOfController
                ? "rollbook: \(id)" : "cluster: \(id), part: \(job.part), host: \(target.host.quoted)"
            // Prometheus Operator would name the job after the resource, which keeps its name so that kubectl apply replaces it.
            let isRenamed = form == .operator && job.name(in: cluster.id) != job.plainName(in: cluster.id)
            let name = isRenamed ? "job: \(job.name(in: cluster.id).quoted), " : ""
            return "  - { targets: [\(target.address.quoted)], labels: { \(name)\(labels) } }"
        }
    }

    /// A pattern that keeps only Rollbook's samples of this cluster, out of everything that node_exporter has.
    private var ownSamples: String { "rollbook_.*;\(cluster.id.text.replacing(".", with: "[.]"))".quoted }

    private func scrapeConfiguration(_ job: ScrapeJob) -> [String] {
        var lines = ["static_configs:"] + targets(of: job)
        if job.access != .plain {
            let trust =
                job.access == .verified ? "ca_file: \((credentials + "/ca.crt").quoted)" : "insecure_skip_verify: true"
            lines += ["scheme: https", "tls_config: { \(trust) }"]
            lines += ["authorization: { credentials_file: \((credentials + "/token").quoted) }"]
        }
        if job.isOfController {
            lines += [
                "metric_relabel_configs:",
                "  - { action: keep, source_labels: [__name__, cluster], regex: \(ownSamples) }",
            ]
        }
        return ["- job_name: \(job.name(in: cluster.id))"] + lines.indented
    }

    private func scrapeResource(_ job: ScrapeJob) -> [String] {
        var lines = ["staticConfigs:"] + targets(of: job)
        if job.access != .plain {
            let trust =
                job.access == .verified
                ? "ca: { secret: { name: \(Self.account), key: ca.crt } }" : "insecureSkipVerify: true"
            lines += ["scheme: HTTPS", "tlsConfig: { \(trust) }"]
            lines += ["authorization: { credentials: { name: \(Self.account), key: token } }"]
        }
        if job.isOfController {
            lines += [
                "metricRelabelings:", "  - { action: keep, sourceLabels: [__name__, cluster], regex: \(ownSamples) }",
            ]
        }
        return head("v1alpha1", "ScrapeConfig", "rollbook-\(cluster.id)-\(job.part)") + lines.indented
    }

    private func head(_ version: String, _ kind: String, _ name: String) -> [String] {
        let pairs = labels.sorted(by: <).map { "\($0.quoted): \($1.quoted)" }.joined(separator: ", ")
        return [
            "apiVersion: monitoring.coreos.com/\(version)", "kind: \(kind)",
            "metadata: { name: \(name), namespace: \(namespace.quoted), labels: { \(pairs) } }", "spec:",
        ]
    }

    /// One value has to fit all masters, so they listen on every address.
    private var settings: [String] {
        let isIPv6 = cluster.hosts(in: .master).first?.clusterAddress.contains(":") == true
        let (address, url) = isIPv6 ? ("::", "http://[::]:2381") : ("0.0.0.0", "http://0.0.0.0:2381")
        let etcd = [
            "# This port has metrics and health only, without a login; etcd's data stays behind client certificates.",
            "etcd:", "  flags: { listen-metrics-urls: \(url.quoted) }",
        ]
        return [
            "# rollbook run control-plane-settings --settings settings.yaml", "format: 1",
            "# These two keep asking the API server who may read their metrics.",
            "scheduler:", "  flags: { bind-address: \(address.quoted) }",
            "controllerManager:", "  flags: { bind-address: \(address.quoted) }",
        ] + (cluster.topology == .stacked ? etcd : ["# An external etcd needs --listen-metrics-urls=\(url) by hand."])
    }

    private var access: [String] {
        let (name, place) = (Self.account, namespace.quoted)
        return [
            "# An account that may read /metrics and nothing else. Its Secret gets ca.crt and token.",
            "apiVersion: v1", "kind: ServiceAccount", "metadata: { name: \(name), namespace: \(place) }",
            "automountServiceAccountToken: false", "---",
            "apiVersion: v1", "kind: Secret", "type: kubernetes.io/service-account-token",
            "metadata: { name: \(name), namespace: \(place), annotations: { kubernetes.io/service-account.name: \(name) } }",
            "---",
            "apiVersion: rbac.authorization.k8s.io/v1", "kind: ClusterRole", "metadata: { name: \(name) }",
            "rules: [{ nonResourceURLs: [/metrics], verbs: [get] }]", "---",
            "apiVersion: rbac.authorization.k8s.io/v1", "kind: ClusterRoleBinding", "metadata: { name: \(name) }",
            "roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: \(name) }",
            "subjects: [{ kind: ServiceAccount, name: \(name), namespace: \(place) }]",
        ]
    }
}

extension String {
    /// The text as a single-quoted YAML string, in which only the quote is special.
    fileprivate var quoted: String { "'\(replacing("'", with: "''"))'" }
}

extension [String] {
    fileprivate var indented: [String] { map { "  " + $0 } }
}
