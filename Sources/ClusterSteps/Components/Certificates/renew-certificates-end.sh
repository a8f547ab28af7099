# Keeps the saved certificates of the three newest renewals.
# shellcheck disable=SC2012 # these file names have no special characters
. Components/Certificates/renewal-folder.sh

rm -f -- "$own/unfinished"; sync "$own"
ls -1dt "$own"/*/ 2>/dev/null | tail -n +4 | while IFS= read -r d; do rm -rf -- "$d"; done
