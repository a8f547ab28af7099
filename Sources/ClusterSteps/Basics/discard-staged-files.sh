# Removes a staged change, with its copies of the old files.
. Basics/staged-files.sh
discard
