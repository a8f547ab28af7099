# $1 run, then `NAME=VERSION …`: installs them and leaves holds as they were, also when it fails.
. Access/Packages/package-manager.sh

# The steps that a rolled-back run's journal lists as done were undone, so continuing would put a kubelet ahead of its API server.
[ ! -e "/var/lib/rollbook-host/before-upgrade/$1/rolled-back" ] || fail "run $1 was rolled back: abandon it, and plan again"
note "$@"; shift; trap 'restore' EXIT
finish_interrupted || exit 1; install "$@"
