# $1 run, then names: what they were before the run changed them.
. Access/Packages/package-manager.sh

note "$@"
