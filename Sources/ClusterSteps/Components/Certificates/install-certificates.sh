# Installs alternating names and certificates. They are checked again: the files may have changed since the plan.
. Components/Certificates/check-signed.sh
. Components/Certificates/leaf-writing.sh
. Components/Certificates/renewal-folder.sh
set_up_certificates "$1" "$2"
read_kubelet
make_apart
open_renewal "$3"
shift 3
check_signed "$@"
save_certificates
note_unfinished
while [ $# -gt 0 ]; do
    store_leaf "$1" "$2" "$(leaf_key "$1")"
    shift 2
done
