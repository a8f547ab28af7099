import Foundation

/// A shell script in the place of a program.
package enum StandInProgram {
    /// Writes `script`, without a first line for the kernel, as a program at `path` that can be started at once.
    ///
    /// Linux starts no file that any process has open for writing ("Text file busy"), and a child that another test starts meanwhile
    /// has the files of this process until it becomes its program. So the text is only data beside the program, and the program a
    /// link to a reader in the same folder that this process never had open.
    package static func write(_ script: String, to path: String) throws {
        let reader = URL(filePath: path).deletingLastPathComponent().appending(path: ".reader").path
        if !FileManager.default.fileExists(atPath: reader) { try makeReader(at: reader) }
        try Data((script + "\n").utf8).write(to: URL(filePath: path + ".text"))
        unsafe unlink(path)
        try FileManager.default.createSymbolicLink(atPath: path, withDestinationPath: reader)
    }

    /// A program that runs the text beside the link it was started by, also when that link was reached by another one.
    private static let reader = """
        #!/bin/sh
        program=$0
        while [ ! -e "$program.text" ]; do program=$(/usr/bin/readlink "$program") || exit 127; done
        . "$program.text"
        """

    /// Has a shell write the reader.
    ///
    /// Its callers are not async, so they cannot use `FinishedProgram`.
    private static func makeReader(at path: String) throws {
        let script = #"/usr/bin/printf '%s\n' "$2" >"$1" && /bin/chmod 755 "$1""#
        let words: [String] = ["/bin/sh", "-c", script, "sh", path, reader]
        var arguments: [UnsafeMutablePointer<CChar>?] = unsafe words.map { unsafe strdup($0) }
        unsafe arguments.append(nil)
        defer { unsafe arguments.forEach { unsafe free($0) } }
        var environment: [UnsafeMutablePointer<CChar>?] = unsafe [nil]
        var child: pid_t = 0
        let code = unsafe posix_spawn(&child, "/bin/sh", nil, nil, &arguments, &environment)
        guard code == 0 else { throw CocoaError(.executableLoad) }
        var status: Int32 = 0
        while unsafe waitpid(child, &status, 0) < 0, errno == EINTR {}
    }
}
