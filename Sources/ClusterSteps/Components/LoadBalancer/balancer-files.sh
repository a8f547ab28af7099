# Read-only: all configuration files of the program $1, starting at the other arguments.
. Basics/file-packing.sh
. Components/LoadBalancer/balancer-includes.sh
export LC_ALL=C
find_files "$(layout "$@")"
with_lines "$files_of_layout" pack_files
