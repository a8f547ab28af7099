# The certificates of three renewals are kept, the newest.
# shellcheck disable=SC2012 # these file names have no special characters
. Components/Certificates/renewal-folder.sh

rm -f -- "$own/unfinished"; sync "$own"
ls -1dt "$own"/*/ 2>/dev/null | tail -n +4 | while IFS= read -r d; do rm -rf -- "$d"; done
