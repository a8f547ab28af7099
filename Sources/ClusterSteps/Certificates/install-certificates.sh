# $1 run, then names and certificates in turns. They are checked again: the files may have changed since the plan.
. Certificates/check-signed.sh
. Certificates/renewal-folder.sh
check_signed "$@"
save_certificates
echo "$run" | replace "$own/unfinished" || exit 1
while [ $# -gt 0 ]; do leaf "$1" && store "$2"; shift 2; done
