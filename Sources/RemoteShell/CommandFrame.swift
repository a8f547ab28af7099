package import ClusterModel

/// The frame around one command: what is sent, and how the answer is told apart from noise (Format.md, section 1).
package struct CommandFrame: Sendable {
    /// 32 hexadecimal digits, new for every attempt.
    let nonce: String
    let command: RemoteCommand
    /// `no` for a command that needs no root.
    let become: Become
    /// The words for sudo's log, such as `run=…`; nothing on the host reads them.
    let labels: [String]

    /// The exit code of a shell that sudo has started, and that cannot read its script.
    static let cannotReadScript = 9
    /// Longest command line with a script in it; libssh2 sends an exec request as one packet of at most 34 KB.
    private static let longestInlineLine = 32_000

    /// The exec request, and what has to precede the command's own input on standard input.
    package func wire(password: Secret?) -> (line: String, prefix: [UInt8]) {
        if become == .no {
            let inline = lineForAnyShell("(\(script)\n)\n" + endLine)
            if inline.utf8.count <= Self.longestInlineLine { return (inline, []) }
        }
        let sent = Array(guardedScript.utf8)
        // head may read more than it prints, and would take the start of the command's own input.
        var reader =
            "s=$(/bin/dd bs=\(sent.count) count=1 iflag=fullblock status=none) || exit \(Self.cannotReadScript); "
        reader += #"eval "$s""#
        guard case .sudoWithPassword = become else { return (line(running: reader), sent) }
        // A password that sudo did not ask for must not be taken for the script.
        let mark = "RB1 \(nonce) INPUT"
        let skip = #"while read -r s; do case $s in "\#(mark)") break ;; esac; done; "#
        return (line(running: skip + reader), Self.line(of: password) + Array((mark + "\n").utf8) + sent)
    }

    /// A request that leaves out the command and only begins, with nothing behind the password.
    ///
    /// After a wrong password, sudo tries each further line, and three failures can lock the account.
    func passwordCheck(_ password: Secret?) -> (line: String, prefix: [UInt8]) {
        (line(running: #"echo; echo "RB1 \#(nonce) BEGIN""#), Self.line(of: password))
    }

    private var endLine: String { #"code=$?; echo; echo "RB1 \#(nonce) rc=$code END""# }

    /// The command with its values, in the environment that all scripts expect.
    private var script: String {
        """
        LC_ALL=C; PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin; export LC_ALL PATH; umask 077
        \(ScriptEnvironment.lines(for: command.privilege))
        printf "\\nRB1 %s BEGIN\\n" \(nonce)
        set --\(command.arguments.map { " " + quotedForShell($0) }.joined())
        \(command.script)
        """
    }

    /// A lost connection can cut the script anywhere, also within a path, so its first line looks for its last one.
    private var guardedScript: String {
        "case $s in *'# RB1 \(nonce)') ;; *) exit 1 ;; esac\n\(script)\n# RB1 \(nonce)"
    }

    /// `text` has no character that a login shell would change, so no process has to decode it.
    private func line(running text: String) -> String {
        let sudo =
            switch become {
            case .no: ""
            case .sudo: "sudo -n -- "
            case .sudoWithPassword: #"sudo -S -p "" -- "#
            }
        let outer = sudo + #"/bin/sh -c "$@"; "# + endLine
        return lineForAnyShell(words: [outer, "rollbook", text, "rollbook"] + labels)
    }

    private static func line(of password: Secret?) -> [UInt8] {
        var bytes: [UInt8] = []
        password?.withBytes { span in
            for index in span.byteOffsets { bytes.append(span.unsafeLoadByte(at: index)) }
        }
        return bytes + [UInt8(ascii: "\n")]
    }
}

extension RawSpan {
    /// One byte; `byteOffsets` bounds the index.
    fileprivate func unsafeLoadByte(at offset: Int) -> UInt8 {
        unsafe unsafeLoad(fromByteOffset: offset, as: UInt8.self)
    }
}
