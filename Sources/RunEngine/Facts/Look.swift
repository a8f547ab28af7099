package import ClusterModel

/// What came of looking at a fact, seen or not.
///
/// That Rollbook could not look says nothing about the thing itself: it is not down, absent or empty. So a fact's value has only
/// what was seen, its parser throws for the rest, and no caller turns that into nil with `try?`.
package enum Look<Value: Sendable>: Sendable {
    case seen(Value)
    case couldNotLook(OperatorMessage)

    /// For a caller that cannot go on without it.
    package func get() throws(OperatorMessage) -> Value {
        switch self {
        case .seen(let value): return value
        case .couldNotLook(let why): throw why
        }
    }
}

extension FactReader {
    package func look<F: Fact>(at fact: F, on host: HostName) async -> Look<F.Value> {
        do { return .seen(try await read(fact, on: host)) } catch { return .couldNotLook(error.message) }
    }
}
