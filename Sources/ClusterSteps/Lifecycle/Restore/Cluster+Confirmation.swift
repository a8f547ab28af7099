import ClusterModel

extension Cluster {
    /// Refuses unless the operator has typed this cluster's id for `--confirm`.
    ///
    /// Another name may mean that the inventory is the wrong one, so the right name alone would be dangerous advice.
    func requireConfirmed(by typed: String, loss: String, next: String) throws(OperatorMessage) {
        guard typed != id.text else { return }
        // The runbooks' default is "no".
        if typed.isEmpty || typed == "no" {
            throw .refusal("\(loss), and the cluster's name was not typed", next: next)
        }
        throw .refusal(
            "\(loss), and you confirmed \(typed), but the inventory is that of the cluster \(id)",
            next: "if you meant another cluster, name its inventory with --inventory; if you meant \(id): \(next)"
        )
    }
}
