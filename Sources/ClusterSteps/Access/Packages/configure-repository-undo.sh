# Puts back the repository files that a run changed.
# shellcheck disable=SC2046 # lists are split into words on purpose
. Access/Packages/repository-files.sh
set_up_packages
open_repository_change "$1"
shift

restore_repository
set -- $(repository_entries | head -n 1); [ -z "$1" ] || refresh_entry "$1" "$5" >/dev/null 2>&1 || echo 'the package lists could not be read again'
