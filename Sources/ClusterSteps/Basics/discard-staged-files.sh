# Removes a staged change, with its copies of the old files.
. Basics/staged-files.sh
open_change "$1"
discard_change
