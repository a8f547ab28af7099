# $1 the folder of certificates, $2 the phase that is complete.
. Basics/file-writing.sh
if [ "$2" = clear ]; then rm -rf -- "$1/rotation"; else echo "$2" | replace "$1/rotation/phase"; fi
