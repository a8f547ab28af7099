package import ClusterModel
import RunEngine

/// Something that is wrong with an etcd cluster; decisions look at the case, and only output uses the description.
package enum EtcdProblem: Sendable, Hashable, CustomStringConvertible {
    /// With the hosts where its process runs all the same.
    case noAnswer(hosts: Int, runsOn: [HostName])
    /// Quorum depends on the members of these hosts, which could not be asked; the reason is that of the first host.
    case couldNotLook([HostName], why: String)
    case noLeader(answering: Int, of: Int)
    case noQuorum(healthy: Int, voters: Int)
    /// The cluster id that each host reports.
    case splitBrain([HostName: UInt64])
    case differentLeaders
    case alarm(EtcdAlarm)
    case corruptingVersion(HostName, String)
    /// With the reason that the host gave.
    case unhealthy(HostName, String)
    case behind(HostName, revisions: Int64)
    case neverStarted(EtcdMemberEntry)
    case outsideInventory(EtcdMemberEntry)

    /// Whether it means that etcd serves no requests.
    var isOutage: Bool {
        switch self {
        case .noAnswer, .noLeader, .noQuorum: true
        default: false
        }
    }

    /// Whether it usually ends within seconds, although every member answers and knows a leader.
    var isPassing: Bool {
        switch self {
        case .differentLeaders, .behind: true
        default: false
        }
    }

    var alarm: EtcdAlarm? { if case .alarm(let alarm) = self { alarm } else { nil } }
    var unhealthyHost: HostName? { if case .unhealthy(let host, _) = self { host } else { nil } }

    package var description: String {
        switch self {
        case .noAnswer(let hosts, []): "etcd does not answer on any of \(hosts) hosts"
        case .noAnswer(let hosts, let running):
            "etcd does not answer on any of \(hosts) hosts, although it runs on \(running.map(\.text).listed) "
                + "(if hosts are only slow, raise ssh.timeoutFactor)"
        case .couldNotLook(let hosts, let why):
            "whether etcd has quorum cannot be determined on \(hosts.map(\.text).listed): \(why)"
        case .noLeader(let answering, let all): "etcd has no leader (\(answering) of \(all) members answer)"
        case .noQuorum(let healthy, let voters):
            "etcd has no quorum (\(healthy) of \(voters) voters healthy, \(Quorum.needed(voters: voters)) needed)"
        case .splitBrain(let clusters):
            "the members serve \(Set(clusters.values).count) different clusters ("
                + clusters.map { "\($0) \(String($1, radix: 16))" }.sorted().joined(separator: ", ") + "): split brain"
        case .differentLeaders: "the members report different leaders"
        case .alarm(let alarm): "etcd raised the alarm \(alarm)"
        case .corruptingVersion(let host, let version):
            "\(host) runs etcd \(version), which can corrupt data (etcd issue 13766)"
        case .unhealthy(let host, let reason): "\(host): \(reason)"
        case .behind(let host, let revisions): "\(host) is \(revisions) revisions behind"
        case .neverStarted(let member):
            "member \(member.hexID) (\(member.peerURLs.joined(separator: ","))) was never started"
        case .outsideInventory(let member): "member \(member.name) (\(member.hexID)) is on no host of the inventory"
        }
    }
}

extension [EtcdProblem] {
    /// All of them on one line.
    var text: String { map(\.description).joined(separator: "; ") }
}
