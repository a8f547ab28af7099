import ClusterModel
import RunEngine

/// Scripts around `kubeadm certs renew` on its own host.
///
/// A marker on the host records a renewal from its start until it is complete.
enum RenewalScript {
    static func renewal(_ names: [String], in paths: ClusterPaths, run: String) -> RemoteCommand {
        RemoteCommand(Script.renewCertificates, [run, paths.pki, paths.kubernetes] + (names.isEmpty ? ["all"] : names))
    }

    static func end(of run: String) -> RemoteCommand { RemoteCommand(Script.renewCertificatesEnd, [run]) }

}
