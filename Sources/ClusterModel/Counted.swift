/// A number with its noun, such as `1 host` or `3 hosts`.
package func counted(_ number: Int, _ noun: String) -> String { "\(number) \(noun)\(number == 1 ? "" : "s")" }
