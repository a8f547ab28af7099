# Where a node without packages keeps binaries, as VERSION/NAME: `fetched` has verified downloads, `replaced` what was installed before.
# shellcheck disable=SC2034 # sets variables for the scripts that include it
fetched="/var/lib/rollbook-host/upgrade"
replaced="/var/lib/rollbook-host/binaries"
