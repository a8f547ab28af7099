# Keeps the saved certificates of the three newest renewals, and of unfinished ones.
# shellcheck disable=SC2012 # these file names have no special characters
. Basics/unfinished-runs.sh
. Components/Certificates/renewal-folder.sh

rm -f -- "$own/unfinished"; sync "$own"
ls -1dt "$own"/*/ 2>/dev/null | tail -n +4 | remove_if_finished
