/// The one function by which a value becomes part of a remote command line.
///
/// `'…'` with every quote written as `'\''`: the same bytes come out of dash, bash, busybox and zsh for every input.
/// Precondition: no NUL byte; `RemoteCommand` refuses those before anything is quoted.
package func quotedForShell(_ text: String) -> String {
    precondition(!text.utf8.contains(0), "a NUL byte cannot travel in a shell argument")
    // Byte by byte: a quote with a combining mark after it is one Character, and not the Character "'".
    var quoted = [UInt8(ascii: "'")]
    quoted.reserveCapacity(text.utf8.count + 2)
    for byte in text.utf8 {
        if byte == UInt8(ascii: "'") { quoted += #"'\''"#.utf8 } else { quoted.append(byte) }
    }
    quoted.append(UInt8(ascii: "'"))
    return String(decoding: quoted, as: UTF8.self)
}

/// The command line that has `/bin/sh` run `script`, whatever the login shell is.
///
/// Quotes, backslashes, exclamation marks and line breaks mean different things to csh, fish and the shells of POSIX.
/// Here they are octal numbers between single quotes, which all of them pass on as they are.
func lineForAnyShell(_ script: String) -> String {
    lineForAnyShell(words: [#"eval "$(printf %b "$1")""#, "rollbook", script])
}

/// The command line for `/bin/sh -c WORD…`; the special characters of a word arrive as octal numbers.
func lineForAnyShell(words: [String]) -> String {
    "exec /bin/sh -c " + words.map { "'\(octal($0))'" }.joined(separator: " ")
}

private func octal(_ text: String) -> String {
    var bytes: [UInt8] = []
    bytes.reserveCapacity(text.utf8.count * 5 / 4)
    for byte in text.utf8 {
        if byte < 0x20 || byte > 0x7E || "'\\!".utf8.contains(byte) {
            bytes += [UInt8(ascii: "\\"), 0x30, 0x30 + byte >> 6, 0x30 + (byte >> 3 & 7), 0x30 + (byte & 7)]
        } else {
            bytes.append(byte)
        }
    }
    return String(decoding: bytes, as: UTF8.self)
}
