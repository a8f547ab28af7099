/// Keeps what a user has set up for working by hand away from the programs that Rollbook starts on a host.
///
/// Proxies and trusted CAs stay, because they describe the host's network. Each other value is saved as `ROLLBOOK_LOGIN_<name>`, and
/// `ROLLBOOK_SET_ASIDE` lists the names, so that an operator's own script can get them back.
enum ScriptEnvironment {
    private static let variables = [
        "HOME XDG_CONFIG_HOME",
        // Kubernetes and the container runtime. /etc/crictl.yaml stays: it names the host's runtime.
        "KUBERC KUBECTL_KUBERC KUBECONFIG KUBERNETES_MASTER KUBECACHEDIR POD_NAMESPACE",
        "CRI_CONFIG_FILE CONTAINER_RUNTIME_ENDPOINT IMAGE_SERVICE_ENDPOINT",
        "CONTAINERD_ADDRESS CONTAINERD_NAMESPACE CONTAINERD_SNAPSHOTTER",
        // Archives and downloads.
        "TAR_OPTIONS TAPE GZIP ZSTD_CLEVEL ZSTD_NBTHREADS XZ_OPT XZ_DEFAULTS WGETRC GNUPGHOME SSLKEYLOGFILE",
        // These change the output that scripts read.
        "GREP_OPTIONS POSIXLY_CORRECT QUOTING_STYLE TIME_STYLE BLOCKSIZE BLOCK_SIZE DF_BLOCK_SIZE DU_BLOCK_SIZE",
        "COLUMNS PS_PERSONALITY PS_FORMAT SYSTEMD_COLORS SYSTEMD_LOG_LEVEL",
        // Interpreters.
        "CDPATH BASH_ENV PERL5OPT PERL5LIB PERL_UNICODE PERLIO PYTHONHOME PYTHONPATH",
    ]

    /// The lines before a script; they start no process.
    ///
    /// Another home folder hides files such as `.kube/config`, `.wgetrc` and `.dpkg.cfg`. curl finds its file anyway, so it gets `-q`.
    static func lines(for privilege: RemoteCommand.Privilege) -> String {
        """
        export ROLLBOOK_SET_ASIDE="\(variables.joined(separator: " "))"
        for rollbook_name in $ROLLBOOK_SET_ASIDE; do
            eval "[ -z \\"\\${$rollbook_name+set}\\" ] || export \\"ROLLBOOK_LOGIN_$rollbook_name=\\$$rollbook_name\\""
        done
        unset $ROLLBOOK_SET_ASIDE
        export KUBERC=off HOME=\(privilege == .root ? "/var/lib/rollbook-host" : "/nonexistent")
        """
    }
}
