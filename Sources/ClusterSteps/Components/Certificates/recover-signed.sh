# Installs alternating names and certificates from an external CA.
. Basics/earlier-attempt.sh
. Components/Certificates/check-signed.sh
. Components/Certificates/leaf-writing.sh
. Components/Certificates/renewal-folder.sh
set_up_certificates "$1" "$2"
read_kubelet
make_apart
open_renewal "$3"
shift 3
await_earlier_attempt certificates 60
check_signed "$@"
save_certificates
while [ $# -gt 0 ]; do
    restart_readers_later "$1"
    store_leaf "$1" "$2" "$(leaf_key "$1")"
    shift 2
done
