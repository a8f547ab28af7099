# Issues certificates of an external etcd's member again. $1 the run, $2 the folder of certificates, $3 that of kubernetes,
# $4 kubeadm's configuration, then their names.
. Basics/earlier-attempt.sh
. Components/Certificates/renewal-folder.sh
. Components/Certificates/kubeadm-issuing.sh
open_renewal "$1"
set_up_certificates "$2" "$3"
read_kubelet
set_up_issuing "$4"
shift 4
await_earlier_attempt certificates 120
save_certificates
for leaf; do
    # If the certificate is still readable, renew it, so that it keeps its names.
    if [ -n "$(validity_of "$(leaf_certificate "$leaf")")" ]; then renew_leaf "$leaf"; else create_leaf "$leaf"; fi
done
