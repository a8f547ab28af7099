/// How much a check of health reads.
package enum HealthDepth: Sendable {
    case full
    /// Without certificates and etcd's activity, which cost a third of the work and never show that a part is down.
    case quick
}
