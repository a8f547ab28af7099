# Defines `can_stand_in_for_admin PKI`.
#
# The API server's certificate for kubelets has an administrator's rights only through its group, which newer versions of kubeadm leave out.
can_stand_in_for_admin() {
    local subject
    [ -r "$1/apiserver-kubelet-client.key" ] || return 1
    subject=$(openssl x509 -noout -subject -in "$1/apiserver-kubelet-client.crt" 2>/dev/null) || return 0
    case $subject in *O=* | *'O ='*) return 0 ;; esac
    return 1
}
