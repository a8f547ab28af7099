# Read-only: the fact `certificates.signed`; takes names and certificates in turns.
. Components/Certificates/check-signed.sh
echo '[new]'; check_signed "$@"
echo '[end]'
