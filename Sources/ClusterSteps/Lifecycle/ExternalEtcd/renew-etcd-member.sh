# Renews the certificates of an external etcd's member. $1 the run, $2 the folder of certificates, $3 that of kubernetes,
# $4 kubeadm's configuration, then their names.
. Components/Certificates/renewal-folder.sh
. Components/Certificates/kubeadm-issuing.sh
open_renewal "$1"
set_up_certificates "$2" "$3"
read_kubelet
set_up_issuing "$4"
shift 4
save_certificates
for leaf; do renew_leaf "$leaf"; done
finish_renewal
