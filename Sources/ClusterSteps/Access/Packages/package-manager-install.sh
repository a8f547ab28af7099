# $1 run, then `NAME=VERSION …`: installs them and leaves holds as they were, also when it fails.
. Access/Packages/package-manager.sh
set_up_packages

require_not_rolled_back "$1"
note_versions "$@"; shift; trap restore_holds EXIT
finish_interrupted || exit 1; install_packages "$@"
