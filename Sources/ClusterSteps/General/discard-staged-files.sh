# Removes a staged change, with its copies of the old files.
. General/staged-files.sh
rm -rf "$staged"
