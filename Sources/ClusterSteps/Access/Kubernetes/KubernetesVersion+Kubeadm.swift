import ClusterModel

extension KubernetesVersion {
    /// The first line of a document for the kubeadm of this version.
    var kubeadmFormat: String { "apiVersion: kubeadm.k8s.io/\(minor >= 31 ? "v1beta4" : "v1beta3")" }
}
