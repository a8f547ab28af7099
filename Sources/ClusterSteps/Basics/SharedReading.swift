import ClusterModel
import RunEngine

/// One fact read from many hosts, where an unreachable host does not hide the values of the others.
struct SharedReading<Value: Sendable>: Sendable {
    /// In the order of the inventory.
    let known: [(host: Host, value: Value)]
    /// Hosts whose fact could not be read.
    let silent: [HostName]

    /// Reads a fact of `hosts`; whether the caller's own host can be checked depends only on the caller's own fact.
    init<F: Fact>(_ facts: any FactReader, of hosts: [Host], _ fact: (Host) -> F) async where F.Value == Value {
        var known: [(host: Host, value: Value)] = []
        var silent: [HostName] = []
        for host in hosts {
            do { known.append((host, try await facts.read(fact(host), on: host.name))) } catch {
                silent.append(host.name)
            }
        }
        self.known = known
        self.silent = silent
    }

    /// `; lb2 could not be asked`, or nothing.
    var remark: String {
        guard !silent.isEmpty else { return "" }
        // Every host's verdict has this text, so it must not grow with the hosts.
        let named = silent.prefix(8).map(\.text)
        let more = silent.count > named.count ? " and \(silent.count - named.count) more" : ""
        return "; \(named.joined(separator: ", "))\(more) could not be asked"
    }
}
