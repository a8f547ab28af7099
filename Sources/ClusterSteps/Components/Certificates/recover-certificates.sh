# Repairs the given leaves, each followed by its `LeafRepairs.Action`.
. Basics/earlier-attempt.sh
. Components/Certificates/leaves.sh
. Components/Certificates/renewal-folder.sh
. Components/Certificates/kubeadm-issuing.sh
set_up_certificates "$1" "$2"
read_kubelet
open_renewal "$3"
set_up_issuing "$4"
shift 4
await_earlier_attempt certificates 60
save_certificates
while [ $# -gt 0 ]; do
    restart_readers_later "$1"
    case $2 in
    renew) renew_leaf "$1" ;;
    create) create_leaf "$1" ;;
    esac
    shift 2
done
embed_authority
