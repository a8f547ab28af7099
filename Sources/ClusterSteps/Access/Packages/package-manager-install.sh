# $1 run, then `NAME=VERSION …`: installs them and leaves holds as they were, also when it fails.
. Access/Packages/package-manager.sh

# What its journal has as done is undone, so its next steps would leave a kubelet ahead of its API server.
[ ! -e "/var/lib/rollbook-host/before-upgrade/$1/rolled-back" ] || fail "run $1 was rolled back: abandon it, and plan again"
note "$@"; shift; trap 'restore' EXIT
finish_interrupted || exit 1; install "$@"
