extension Collection where Element: Sendable {
    /// Like `map`, with up to `limit` elements at the same time; the results keep their order.
    package func concurrentMap<Value: Sendable>(
        limit: Int = .max,
        _ transform: @escaping @Sendable (Element) async -> Value
    ) async -> [Value] {
        await withTaskGroup(of: (position: Int, value: Value).self) { group in
            var results: [(position: Int, value: Value)] = []
            for (position, element) in enumerated() {
                if position >= limit, let result = await group.next() { results.append(result) }
                group.addTask { (position, await transform(element)) }
            }
            for await result in group { results.append(result) }
            return results.sorted { $0.position < $1.position }.map(\.value)
        }
    }
}
