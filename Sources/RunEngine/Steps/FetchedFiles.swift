package import ClusterModel
package import Journal

/// Where fetched files go; the composition root provides it.
package protocol FetchedFiles: Sendable {
    func create(_ name: String, of step: StepID, attempt: Int, limit: Int) throws -> OutputFile
}

extension StepContext {
    /// Stores what `command` prints of `path` in the run's folder, up to `limit` bytes.
    package func store(
        _ path: String,
        with command: RemoteCommand,
        as name: String,
        limit: Int
    ) async throws -> (file: String, bytes: Int, sha256: String) {
        let files = try service((any FetchedFiles).self)
        let file = try files.create(name, of: step, attempt: attempt, limit: limit)
        let result = try await connection.download(command, to: FetchSink(file: file), limits: .transfer)
        let record = try file.finish()
        guard result.succeeded else {
            throw OperatorMessage(.stepFailed, "cannot read \(path): \(result.errorOutput.lastLine)")
        }
        guard !record.truncated else { throw OperatorMessage(.storage, at: record.name, "could not be stored in full") }
        return (record.name, record.bytes, record.sha256.text)
    }
}

private struct FetchSink: ByteSink {
    let file: OutputFile
    var mayBlock: Bool { true }

    func write(_ bytes: RawSpan) throws { file.append(bytes) }
}
