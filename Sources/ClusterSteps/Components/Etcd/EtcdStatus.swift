package import ClusterModel
import FoundationEssentials
package import RunEngine

/// What the etcd member on a host reports about itself, its peers and its alarms.
///
/// Sources: `etcdctl -w json endpoint status`, `member list`, `alarm list`. The latter two need quorum and are asked only
/// when the member knows a leader, because without a leader they only time out.
package struct EtcdStatus: Fact {
    package static let name = "etcd.status"
    package let pki: String
    /// Whether a plan may rely on which member answers; false if the same run may replace the member first.
    let isReliedOn: Bool

    package init(pki: String, isReliedOn: Bool = true) {
        self.pki = pki
        self.isReliedOn = isReliedOn
    }

    package struct Value: Codable, Sendable, Hashable {
        /// Why this member's etcd cannot be asked, or nil when it answers.
        package var problem: String?
        /// True if Rollbook found no way to ask etcd, so etcd may be healthy.
        ///
        /// Nil otherwise.
        package var couldNotLook: Bool?
        package var via = ""
        package var name = ""
        package var dataDirectory = ""
        package var quotaBytes: UInt64 = 0
        package var clusterID: UInt64 = 0
        package var memberID: UInt64 = 0
        package var leader: UInt64 = 0
        package var revision: Int64 = 0
        package var raftTerm: UInt64 = 0
        package var raftIndex: UInt64 = 0
        package var raftAppliedIndex: UInt64 = 0
        package var databaseBytes: UInt64 = 0
        /// The part of the file that holds data; the rest is free pages that only defragmentation releases.
        package var databaseInUseBytes: UInt64 = 0
        package var version = ""
        package var isLearner = false
        package var errors: [String] = []
        package var members: [EtcdMemberEntry] = []
        package var alarms: [EtcdAlarm] = []
        /// When the member answered, as a range of the admin machine's uptime in milliseconds; nil if the time was not recorded.
        package var readBetween: ClosedRange<Int64>?

        package init() {}

        package var isLeader: Bool { leader != 0 && leader == memberID }
        package var answers: Bool { problem == nil }
        /// Whether its process was found.
        var runs: Bool { !via.isEmpty }
    }

    /// The script's exit code when there is no etcd process.
    ///
    /// Any other non-zero code means that the script could not ask etcd.
    private static let doesNotRun = 44

    package var command: RemoteCommand { RemoteCommand(Script.etcdStatus, [pki]).using(.etcd(pki: pki)) }

    package func parse(_ answer: ProbeBatch.Answer) throws -> Value {
        var value = Value()
        value.readBetween = answer.window.map { $0.lowerBound.milliseconds...$0.upperBound.milliseconds }
        // crictl ends with a line of its own, and etcdctl's log lines are JSON; the reason is between them.
        let reason = String(decoding: answer.errorOutput, as: UTF8.self).split(separator: "\n").last {
            !$0.contains("command terminated with exit code") && !$0.hasPrefix("{")
        }.map(String.init)
        guard answer.exitCode == 0 else {
            value.problem = reason ?? "its probe ended with code \(answer.exitCode)"
            if answer.exitCode != Self.doesNotRun { value.couldNotLook = true }
            return value
        }
        var lines: [Substring: Substring] = [:]
        for line in answer.text.split(separator: "\n") {
            let parts = line.split(separator: " ", maxSplits: 1)
            // A line of nothing but blanks has no first word.
            guard let name = parts.first else { continue }
            lines[name] = parts.count > 1 ? parts[1] : ""
        }
        value.via = lines["via"].map(String.init) ?? ""
        value.name = lines["name"].map(String.init) ?? ""
        value.dataDirectory = lines["data"].map(String.init) ?? ""
        value.quotaBytes = lines["quota"].flatMap { UInt64($0) } ?? 0
        guard let text = lines["status"], !text.isEmpty, let status = try EndpointStatusJSON.list(text).first?.Status
        else {
            value.problem = reason ?? "etcd does not answer"
            return value
        }
        value.clusterID = status.header.cluster_id
        value.memberID = status.header.member_id
        value.revision = status.header.revision ?? 0
        value.leader = status.leader ?? 0
        value.raftTerm = status.raftTerm ?? 0
        value.raftIndex = status.raftIndex ?? 0
        value.raftAppliedIndex = status.raftAppliedIndex ?? 0
        value.databaseBytes = status.dbSize ?? 0
        value.databaseInUseBytes = status.dbSizeInUse ?? value.databaseBytes
        value.version = status.version ?? ""
        value.isLearner = status.isLearner ?? false
        value.errors = (status.errors ?? []).filter { AlarmListJSON.alarm(inError: $0) == nil }
        value.alarms = (status.errors ?? []).compactMap { AlarmListJSON.alarm(inError: $0) }
        if let text = lines["members"], !text.isEmpty { value.members = try MemberListJSON.members(text) }
        if let text = lines["alarms"], !text.isEmpty {
            for alarm in try AlarmListJSON.alarms(text) where !value.alarms.contains(alarm) {
                value.alarms.append(alarm)
            }
        }
        return value
    }

    /// Which member this is and of which cluster; its numbers change all the time.
    package func bound(_ value: Value) throws -> JSONValue? {
        guard isReliedOn else { return nil }
        // These two come from its process, and a member in a crash loop has one only now and then.
        let name = value.answers ? value.name : ""
        let dataDirectory = value.answers ? value.dataDirectory : ""
        return .object([
            "cluster": .string(String(value.clusterID, radix: 16)),
            "member": .string(String(value.memberID, radix: 16)), "name": .string(name),
            "dataDirectory": .string(dataDirectory), "answers": .bool(value.answers),
        ])
    }
}

extension Discovery {
    /// The process of the cluster's etcd, and how to ask it.
    static func etcd(pki: String) -> Discovery { Discovery("found_etcd", Script.discoverEtcd, [pki], isKept: true) }
}

/// One entry of `member list`.
package struct EtcdMemberEntry: Codable, Sendable, Hashable {
    package let id: UInt64
    /// Empty while the member was never started.
    package let name: String
    package let peerURLs: [String]
    package let clientURLs: [String]
    package let isLearner: Bool

    package init(id: UInt64, name: String, peerURLs: [String], clientURLs: [String], isLearner: Bool) {
        self.id = id
        self.name = name
        self.peerURLs = peerURLs
        self.clientURLs = clientURLs
        self.isLearner = isLearner
    }

    /// The form etcdctl's `member remove`, `promote` and `move-leader` take.
    package var hexID: String { String(id, radix: 16) }
}

extension EtcdStatus.Value: TroubleReporting {
    /// A member that runs may have missed one request, or may be in an election.
    package var trouble: Trouble? {
        if answers, leader != 0 { return nil }
        return runs ? .passing : .lasting
    }
}

extension EtcdStatus.Value {
    /// What was seen, or a status that says why the member could not be asked.
    init(_ look: Look<Self>) {
        switch look {
        case .seen(let status): self = status
        case .couldNotLook(let why):
            self.init()
            problem = why.event
            couldNotLook = true
        }
    }
}
