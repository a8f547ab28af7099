# Read-only: the fact `certificates.signed`; takes alternating names and certificates.
. Components/Certificates/check-signed.sh
echo '[new]'; check_signed "$@"
echo '[end]'
