extension APIAnswer {
    /// kubectl's words for a request that took too long.
    static let timeouts = ["(Timeout)", "Client.Timeout", "deadline exceeded"]
    /// The answers of an API server that is busy, or whose etcd is in an election.
    private static let delays = ["(TooManyRequests)", "etcdserver: request timed out", "etcdserver: leader changed"]

    /// Whether the next request may well succeed; one slow answer of etcd is enough to fail a check of `/readyz`.
    var isPassing: Bool {
        guard !isGood else { return false }
        let hasFailedCheck = text.split(separator: " ").contains { $0.hasPrefix("[-]") }
        return hasFailedCheck || (Self.timeouts + Self.delays).contains(where: text.contains)
    }
}
