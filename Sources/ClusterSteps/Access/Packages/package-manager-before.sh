# $1 run, then package names: prints their versions from before the run changed them.
. Access/Packages/package-manager.sh

note "$@"
