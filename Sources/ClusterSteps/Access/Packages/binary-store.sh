# Where a node without packages keeps binaries, as VERSION/NAME: `fetched` has verified downloads, `replaced` what was installed before.
# Sets: fetched replaced
fetched="/var/lib/rollbook-host/upgrade"
replaced="/var/lib/rollbook-host/binaries"
