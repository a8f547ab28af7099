package import ClusterModel

/// The result of reading a fact: its value, or why it could not be read.
///
/// A failure to read says nothing about the thing itself: it does not mean down, absent or empty. So a fact's value has only what was seen,
/// its parser throws for the rest, and no caller turns that error into nil with `try?`.
package enum Look<Value: Sendable>: Sendable {
    case seen(Value)
    case couldNotLook(OperatorMessage)

    /// The value, for a caller that cannot continue without it.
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
