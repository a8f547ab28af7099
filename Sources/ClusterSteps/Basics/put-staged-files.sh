# Puts staged files in place, and keeps only what they replaced.
. Basics/staged-files.sh
put_new && rm -rf "$staged/new"
