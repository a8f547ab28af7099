# $1 run, then package names: prints their versions from before the run changed them.
. Access/Packages/package-manager.sh
set_up_packages

note_versions "$@"
