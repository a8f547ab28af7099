# $1 run, then `NAME=VERSION …`: installs them and leaves holds as they were, also when it fails.
. Access/Packages/package-manager.sh

require_not_rolled_back "$1"
note "$@"; shift; trap 'restore' EXIT
finish_interrupted || exit 1; install "$@"
