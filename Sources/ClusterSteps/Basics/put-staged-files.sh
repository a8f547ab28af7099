# Puts staged files in place, and keeps only what they replaced.
. Basics/staged-files.sh
open_change "$1"
put_new && rm -rf "$staged/new"
