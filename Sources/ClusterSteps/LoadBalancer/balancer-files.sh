# Read-only: all configuration files of the program $1, starting at the other arguments.
# shellcheck disable=SC2046 # the list is split into words on purpose
. LoadBalancer/balancer-includes.sh
export LC_ALL=C
set -- $(layout "$@" | files_of_layout)
. General/pack-files.sh
