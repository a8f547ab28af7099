import CLibSSH2

/// The libraries behind the transport, as they are at run time; a distribution can update them separately.
package enum LinkedLibraries {
    /// Name and version of each: libssh2, and the libcrypto and zlib it uses.
    package static var versions: [(name: String, version: String)] {
        [
            ("libssh2", LibSSH2.version),
            ("libcrypto", unsafe String(cString: OpenSSL_version(OPENSSL_VERSION))),
            ("zlib", unsafe String(cString: zlibVersion())),
        ]
    }
}
