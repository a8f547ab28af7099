# Read-only: the fact `certificates.signed`; takes alternating names and certificates.
. Components/Certificates/check-signed.sh
set_up_certificates "$1" "$2"
read_kubelet
make_apart
shift 2
echo '[new]'; check_signed "$@"
echo '[end]'
