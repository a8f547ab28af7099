# Read-only: all configuration files of the program $1, starting at the other arguments.
# shellcheck disable=SC2086 # the list is split into words on purpose
. Components/LoadBalancer/balancer-includes.sh
export LC_ALL=C
find_files "$(layout "$@")"
found=${files_of_layout%"$eol"}
# One name a line: it may have blanks.
IFS='
'
set -f
set -- $found
. Basics/pack-files.sh
