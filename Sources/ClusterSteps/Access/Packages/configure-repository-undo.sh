# Puts back the repository files that a run changed.
# shellcheck disable=SC2046 # lists are split into words on purpose
. Access/Packages/repository-files.sh

restore_repository
set -- $(entries | head -n 1); [ -z "$1" ] || refresh "$1" "$5" >/dev/null 2>&1 || echo 'the package lists could not be read again'
