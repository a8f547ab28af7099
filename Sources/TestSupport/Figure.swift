/// A time that a test measured, for `Benchmarks/test-figures`, which knows its goal.
///
/// Tests assert no times: a slow machine must fail none.
package enum Figure {
    package static func note(_ name: String, seconds: Double) { print("figure: \(name) = \(seconds)") }

    package static func note(_ name: String, _ time: Duration) { note(name, seconds: time / .seconds(1)) }
}
