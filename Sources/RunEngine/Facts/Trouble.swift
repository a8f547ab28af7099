/// Whether something that is wrong usually ends without help.
package enum Trouble: Sendable, Hashable {
    /// It usually ends within seconds: an election, the timeout of one request, a server between UP and DOWN.
    case passing
    /// An operator probably has to act: a process that does not run, a host that cannot be read.
    case lasting
}

/// The value of a fact that can show trouble; a refusal that has read only passing trouble is checked again.
package protocol TroubleReporting {
    /// Nil if the value shows no trouble of either kind.
    var trouble: Trouble? { get }
}
