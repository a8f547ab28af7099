# Where a renewal keeps the old certificates and its notes.
# shellcheck disable=SC2034 # sets variables for the scripts that include it
own=/var/lib/rollbook-host/certificates; saved=$own/$1; run=$1; shift
