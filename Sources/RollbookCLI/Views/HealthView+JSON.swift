import BackupStore
import ClusterModel
import ClusterSteps
import RunEngine

extension HealthView {
    var json: JSONValue {
        let etcd = health.etcd
        return .object([
            "v": .integer(1), "cluster": .string(health.cluster.id.text), "verdict": .string(health.verdict.rawValue),
            "canLose": .object([
                "masters": integer(health.spareMasters), "etcdMembers": integer(health.spareMembers),
                "loadBalancers": health.spareBalancers.map(integer) ?? .null,
            ]),
            "marginKnown": .bool(health.isMarginKnown),
            "outages": .array(health.outages.map { .string($0) }), "down": list(health.down),
            "wrong": list(health.wrong), "slow": list(health.slow),
            "causes": .array(health.causes.map(json)), "singlePoints": .array(health.singlePoints.map(json)),
            "silenced": .array(health.silenced.map { json($0.finding, adding: ["reason": .string($0.reason)]) }),
            "kubernetes": health.kubernetes.map(json) ?? .null, "backup": health.backup.map(json) ?? .null,
            "certificates": (try? JSONValue(encoding: health.certificates)) ?? .null,
            "etcd": .object([
                "voters": integer(etcd.voters), "healthy": integer(etcd.healthyVoters),
                "needed": integer(Quorum.needed(voters: etcd.voters)),
                "leader": etcd.leaderHost.map { .string($0) } ?? .null, "revision": .integer(etcd.highestRevision),
                "members": .array(
                    members.map { host, space in
                        .object([
                            "host": .string(host.text), "databaseBytes": integer(space.bytes),
                            "inUseBytes": integer(space.inUse),
                            "quotaBytes": integer(space.quota), "growth": json(growthOf: host, space),
                        ])
                    }
                ),
            ]),
            "apiServers": .object([
                "total": integer(health.cluster.hosts(in: .master).count), "ready": names(health.readyMasters),
            ]),
            "loadBalancers": .object([
                "total": integer(health.cluster.hosts(in: .loadBalancer).count),
                "serving": names(health.servingBalancers),
                "vip": health.cluster.vip.map { .string($0) } ?? .null, "vipHolders": names(health.vipHolders),
            ]),
        ])
    }

    private func integer(_ value: some BinaryInteger) -> JSONValue { .integer(Int64(clamping: value)) }
    private func names(_ hosts: [HostName]) -> JSONValue { .array(hosts.map { .string($0.text) }) }

    private func json(growthOf host: HostName, _ space: EtcdSpace) -> JSONValue {
        guard let trend = history?.trend(of: host) else { return .null }
        var members = trend.json
        let timeLeft = DatabaseGrowth(trend, now: space).timeLeft
        members["quotaInSeconds"] = timeLeft.map { .integer($0.components.seconds) } ?? .null
        return .object(members)
    }

    private func list(_ findings: [HealthFinding]) -> JSONValue { .array(findings.map { json($0, adding: [:]) }) }

    private func json(_ finding: HealthFinding, adding more: [String: JSONValue]) -> JSONValue {
        let own: [String: JSONValue] = [
            "host": finding.host.map { .string($0.text) } ?? .null, "what": .string(finding.what),
            "part": .string(finding.part.rawValue), "next": .string(finding.next),
        ]
        return .object(own.merging(more) { $1 })
    }

    private func json(_ cause: HealthCause) -> JSONValue {
        func fields(_ line: HealthCause.Line) -> [String: JSONValue] {
            ["hosts": names(line.hosts), "what": .string(line.what), "part": .string(line.findings[0].part.rawValue)]
        }
        var all = fields(cause.cause)
        all["severity"] = .string(cause.severity.rawValue)
        all["next"] = .string(cause.cause.next)
        all["command"] = cause.cause.command.map(JSONValue.string) ?? .null
        all["effects"] = .array(cause.effects.map { .object(fields($0)) })
        return .object(all)
    }

    private func json(_ reliance: Reliance) -> JSONValue {
        .object([
            "host": .string(reliance.hosts[0].text), "what": .string(reliance.what), "next": .string(reliance.next),
        ])
    }

    private func json(_ backup: BackupAge) -> JSONValue {
        .object([
            "taken": backup.taken.map { .string($0.description) } ?? .null,
            "ageSeconds": backup.age.map { .integer($0.components.seconds) } ?? .null,
            "limitSeconds": .integer(backup.limit.components.seconds),
            "cannotRestore": backup.cannotRestore?.json ?? .null, "cannotRebuild": backup.cannotRebuild?.json ?? .null,
        ])
    }

    private func json(_ kubernetes: KubernetesHealth) -> JSONValue {
        func counts(_ fields: [String: Int?]) -> JSONValue { .object(fields.mapValues { $0.map(integer) ?? .null }) }
        func tries(_ tries: KubernetesHealth.Tries) -> JSONValue {
            counts(["tried": tries.tried, "worked": tries.worked])
        }
        var fields: [String: JSONValue] = ["dns": tries(kubernetes.dns), "service": tries(kubernetes.service)]
        fields["versions"] = .array(kubernetes.versions.map { .string($0.description) })
        fields["kubeletVersions"] = .array(kubernetes.kubeletVersions.map { .string($0.description) })
        fields["supportEnd"] =
            kubernetes.versions.first.flatMap(KubernetesSupport.init).map { .string($0.end.date) } ?? .null
        fields["nodes"] =
            kubernetes.nodes.map { counts(["total": $0.total, "ready": $0.ready, "cordoned": $0.cordoned]) } ?? .null
        fields["pods"] =
            kubernetes.pods.map {
                counts(["system": $0.system, "unready": $0.unready, "restarted": $0.restarted, "pending": $0.pending])
            } ?? .null
        fields["applications"] =
            health.applications.map { count in
                .object([
                    "total": .integer(Int64(count.total)), "complete": .integer(Int64(count.complete)),
                    "down": .array(count.down.map { .object(["kind": .string($0.kind), "name": .string($0.id)]) }),
                ])
            } ?? .null
        fields["etcdLately"] =
            kubernetes.etcdWork.map {
                counts([
                    "elections": $0.elections, "failedProposals": $0.failedProposals,
                    "syncMicroseconds": $0.syncMicroseconds,
                ])
            } ?? .null
        fields["leaders"] = .array(
            kubernetes.leaderships.map { one in
                let leader: JSONValue = one.leader.map { .string($0) } ?? .null
                return .object(["program": .string(one.program), "leader": leader, "standbys": names(one.standbys)])
            }
        )
        return .object(fields)
    }
}
