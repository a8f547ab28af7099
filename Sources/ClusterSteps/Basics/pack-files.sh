# Read-only: prints the given files, and those in the given folders, for FileTexts.
. Basics/file-packing.sh
pack_files "$@"
