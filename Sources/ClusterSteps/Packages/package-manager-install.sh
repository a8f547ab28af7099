# $1 run, then `NAME=VERSION …`: installs them and leaves holds as they were, also when it fails.
. Packages/package-manager.sh

note "$@"; shift; trap 'restore' EXIT
finish_interrupted || exit 1; install "$@"
